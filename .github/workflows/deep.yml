# Runs each part of .ci/deep on a machine of its own, early on Sundays.
name: Deep

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        run: echo "parts=$(.ci/deep --list | jq -Rnc '[inputs | capture("^  (?<name>[^ ]+)").name]')" >> "$GITHUB_OUTPUT"

  part:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    uses: ./.github/workflows/check.yml
    with:
      command: .ci/deep ${{ matrix.part }}
      reports: ${{ matrix.part }}-reports
