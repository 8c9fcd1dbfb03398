# SPDX-License-Identifier: Apache-2.0
"""A stock project, with the three settings of the package."""

import os

SECRET_KEY = "only for tests"
DEBUG = True
ALLOWED_HOSTS = ["127.0.0.1"]
ROOT_URLCONF = "shop.urls"
STATIC_URL = "/static/"
MEDIA_ROOT = "media"
USE_TZ = True
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
DATABASES = {
    "default": {
        "ENGINE": "django.db.backends.postgresql",
        "HOST": "127.0.0.1",
        "PORT": os.environ["PGPORT"],
        "NAME": "postgres",
        "USER": "postgres",
        "TEST": {"MIGRATE": False},
    },
    "other": {"ENGINE": "django.db.backends.sqlite3", "NAME": "other.db", "TEST": {"MIGRATE": False}},
}
INSTALLED_APPS = [f"django.contrib.{name}" for name in ("admin", "auth", "contenttypes", "sessions", "messages", "staticfiles")]
INSTALLED_APPS += ["shop", "rtm_locks", *os.environ.get("MORE_APPS", "").split()]
LANGUAGE_CODE = "en"
# Its cache would outlast the rollback of a test.
PARLER_ENABLE_CACHING = False
MIDDLEWARE = [
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.middleware.locale.LocaleMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
]
PROCESSORS = [
    "django.template.context_processors.request",
    "django.contrib.auth.context_processors.auth",
    "django.contrib.messages.context_processors.messages",
]
TEMPLATES = [
    {"BACKEND": "django.template.backends.django.DjangoTemplates", "APP_DIRS": True, "OPTIONS": {"context_processors": PROCESSORS}}
]

RTM_LOCKS_URL = os.environ["RTM_LOCKS_URL"]
RTM_LOCKS_SECRET = os.environ.get("RTM_AUTH_HMAC_SECRET")
