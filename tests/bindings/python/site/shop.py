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
    ticket = cache.incr("visits")
    cache.set(f"page-{ticket % 4}", bytes(int(os.environ["SHOP_PAGE_BYTES"])))
    return ticket


def view(request, action):
    unique = ""  # what no other request may get
    if action == "visit":
        ticket = visit()
        unique = f"{ticket} lock-{ticket // 8}" if cache.add(f"lock-{ticket // 8}", "taken", None) else ticket
    elif action == "login":
        request.session["user"] = "ann"
    elif action == "logout":
        request.session.flush()
    return HttpResponse(f"{os.getpid()} {request.session.get('user')} {unique}")


urlpatterns = [path("<action>", view)]
application, asgi = get_wsgi_application(), get_asgi_application()
cache.get("visits")
subprocess.run("true", preexec_fn=int)  # forks
cache.add("visits", 0, None)  # so a server that imports the site before it forks has a node then
