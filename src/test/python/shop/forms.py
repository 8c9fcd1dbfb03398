# SPDX-License-Identifier: Apache-2.0
from django import forms

from .models import Product


class ColourForm(forms.ModelForm):
    """Its colour is a key of a JSON column."""

    colour = forms.CharField(required=False, max_length=100)

    class Meta:
        model = Product
        fields = ["name"]

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        if not self.is_bound:
            self.initial["colour"] = self.instance.details.get("colour")

    def save(self, commit=True):
        self.instance.details["colour"] = self.cleaned_data["colour"]
        return super().save(commit)
