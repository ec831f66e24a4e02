# SPDX-License-Identifier: BSL-1.0
#
# The agent as an image. In the root of the repository:
#   docker build --tag hearsay --file packaging/containers/Dockerfile .
FROM debian:12-slim AS build
COPY . /source
WORKDIR /source
RUN scripts/setup \
 && cmake --preset release -DHEARSAY_BUILD_TESTS=OFF -DHEARSAY_BUILD_BENCH=OFF \
      -DHEARSAY_BUILD_EXAMPLES=OFF -DHEARSAY_BUILD_C=OFF -DHEARSAY_BUILD_PROGRAMS=ON \
 && cmake --build --preset release --parallel 2 \
 && cd build/release && cpack -B /package && mv /package/hearsay_*.deb /hearsay.deb

FROM debian:12-slim
COPY --from=build /hearsay.deb /hearsay.deb
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends /hearsay.deb \
 && rm -rf /hearsay.deb /var/lib/apt/lists/* \
 && install -d -o 7400 -g 7400 -m 0700 /data

# The agent writes to /data, and to /tmp for the socket of its commands. All else can be read-only.
USER 7400:7400
ENV HEARSAY_DATA_DIR=/data/state HEARSAY_KEYS=/data/keys HEARSAY_METRICS=*:9464
VOLUME /data
EXPOSE 7400 9464
ENTRYPOINT ["hearsay"]
CMD ["agent"]
