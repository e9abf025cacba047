# Martlet in a container. From the top of the repository:
#
#     docker build -f docker/Dockerfile -t martlet .
#     docker run -p 127.0.0.1:7474:7474 -v martlet:/data martlet
#
# docker/as-processes runs these steps where there is no container engine.

ARG SWIFT_VERSION=6.3

FROM swift:${SWIFT_VERSION}-bookworm AS build
RUN apt-get update \
    && apt-get install -y --no-install-recommends libssl-dev libutf8proc-dev libzstd-dev zlib1g-dev \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /src
COPY Package.swift ./
COPY Sources ./Sources
# The package names the directories of its tests and examples, so they must be there.
COPY Tests ./Tests
COPY Examples ./Examples
# The build context has no repository: --build-arg MARTLET_COMMIT=$(git rev-parse HEAD) puts the commit into --version.
ARG MARTLET_COMMIT=
RUN swift build -c release --product martlet
RUN install -D -s .build/release/martlet /out/martlet

FROM debian:bookworm-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends libssl3 libstdc++6 libutf8proc2 libzstd1 zlib1g \
    && rm -rf /var/lib/apt/lists/*
RUN useradd --uid 10001 --no-create-home --shell /usr/sbin/nologin martlet
RUN install -d -o martlet -g martlet /data
COPY --from=build /out/martlet /usr/local/bin/martlet

# Every setting has such a variable: docs/reference/settings.md.
ENV MARTLET_ORG_NEO4J_SERVER_DATABASE_LOCATION=/data/graph.db
# All addresses of the container; a member of a cluster names its own instead, for the others.
ENV MARTLET_ORG_NEO4J_SERVER_WEBSERVER_ADDRESS=0.0.0.0

USER martlet
WORKDIR /data
VOLUME /data
# HTTP, backups, replication, coordinator.
EXPOSE 7474 6362 6001 5001
HEALTHCHECK --interval=5s --timeout=3s --start-period=30s CMD ["/usr/local/bin/martlet", "server", "health"]
ENTRYPOINT ["/usr/local/bin/martlet"]
CMD ["server", "console"]
