# SPDX-License-Identifier: BSL-1.0
"""The site that test_deployments.py runs under each server. Only its settings name hearsay."""
import os
import subprocess

from django.conf import settings
from django.core.asgi import get_asgi_application
from django.core.cache import cache
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path

settings.configure(
    SECRET_KEY="test", ALLOWED_HOSTS=["*"], ROOT_URLCONF=__name__, MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
    LOGGING={"version": 1, "disable_existing_loggers": False, "handlers": {"errors": {"class": "logging.StreamHandler"}},
             "root": {"handlers": ["errors"]}},
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
    CACHES={"default": {"BACKEND": "hearsay.django.Cache", "LOCATION": os.environ["SHOP_CACHE"]}})


def visit():
    """Also the job for RQ."""
    cache.set(f"page-{cache.incr('visits') % 4}", bytes(int(os.environ["SHOP_PAGE_BYTES"])))


def view(request, action):
    if action == "visit":
        visit()
    elif action == "login":
        request.session["user"] = "ann"
    elif action == "logout":
        request.session.flush()
    return HttpResponse(f"{os.getpid()} {request.session.get('user')}")


urlpatterns = [path("<action>", view)]
application, asgi = get_wsgi_application(), get_asgi_application()
cache.get("visits")
subprocess.run("true", preexec_fn=int)  # forks
cache.add("visits", 0, None)  # so a server that imports the site before it forks has a node then
