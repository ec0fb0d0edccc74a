# Publishes a version when its tag is pushed. CONTRIBUTING.md#release lists what the repository needs for that.
# A job that has failed can be run again alone. Maven Central comes late, as nothing can be withdrawn there.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

jobs:
  settings:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v4
      - run: scripts/publish check "$GITHUB_REF_NAME"
      - name: Check the secrets, before hours of tests
        if: env.COMPLETE != 'true'
        env:
          COMPLETE: ${{ secrets.CENTRAL_USERNAME != '' && secrets.CENTRAL_PASSWORD != '' && secrets.MAVEN_GPG_KEY != '' }}
        run: echo "Set the secrets CENTRAL_USERNAME, CENTRAL_PASSWORD and MAVEN_GPG_KEY" && exit 1

  build:
    needs: settings
    uses: ./.github/workflows/check-release.yml

  image:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - env:
          TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          skopeo login --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<<"$TOKEN"
          skopeo copy "docker-archive:ringo-image-$version.tar" "docker://ghcr.io/${GITHUB_REPOSITORY,,}:$version"

  maven:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          server-id: central
          server-username: CENTRAL_USERNAME
          server-password: CENTRAL_PASSWORD
      - run: scripts/publish maven
        env:
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
          MAVEN_GPG_KEY: ${{ secrets.MAVEN_GPG_KEY }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.MAVEN_GPG_PASSPHRASE }}

  files:
    needs: maven
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: target/release
      - env:
          GH_TOKEN: ${{ github.token }}
        run: |
          scripts/publish notes >target/notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "Ringo ${GITHUB_REF_NAME#v}" \
            --notes-file target/notes.md target/release/*
