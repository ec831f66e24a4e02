# SPDX-License-Identifier: BSL-1.0
"""A site whose front page reads ten entries of the cache, and writes one in every tenth request. Its other view writes once."""
import itertools
import os

from django.conf import settings
from django.core.cache import cache
from django.core.wsgi import get_wsgi_application
from django.http import HttpRequest, HttpResponse
from django.urls import path

settings.configure(SECRET_KEY="bench", ALLOWED_HOSTS=["*"], ROOT_URLCONF=__name__,
                   CACHES={"default": {"BACKEND": os.environ["BACKEND"], "LOCATION": os.environ["LOCATION"]}})
POST = {"title": "A title", "text": "x" * 200}
requests = itertools.count()


def front_page(request: HttpRequest) -> HttpResponse:
    number = next(requests)
    if number % 10 == 0:
        cache.set(f"post-{number // 10 % 10}", POST)
    return HttpResponse("".join(cache.get(f"post-{each}")["title"] for each in range(10)))


def comment(request: HttpRequest) -> HttpResponse:
    cache.set(f"comment-{next(requests) % 100}", POST)
    return HttpResponse("saved")


urlpatterns = [path("", front_page), path("comment", comment)]
application = get_wsgi_application()
cache.set_many({f"post-{each}": POST for each in range(10)})
