# Martlet in a container. From the top of the repository:
#
#     docker build -f docker/Dockerfile -t martlet .
#     docker run -p 127.0.0.1:7474:7474 -p 127.0.0.1:7687:7687 -e NEO4J_AUTH=neo4j/PASSWORD -v martlet:/data martlet
#
# With --target neo4j it has the working directory, the volumes and the quick stop of Neo4j's image.
# docker/as-processes runs these steps where there is no container engine.

ARG SWIFT_VERSION=6.3

FROM swift:${SWIFT_VERSION}-bookworm AS build
RUN apt-get update \
    && apt-get install -y --no-install-recommends libjemalloc-dev libssl-dev libstemmer-dev libutf8proc-dev libzstd-dev \
        python3 zlib1g-dev \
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
COPY tools/generate/licences ./tools/generate/licences
RUN tools/generate/licences --to /out/copyright

FROM debian:bookworm-slim AS runtime
RUN apt-get update \
    && apt-get install -y --no-install-recommends \
        ca-certificates libedit2 libjemalloc2 libldap-2.5-0 libssl3 libstdc++6 libstemmer0d libutf8proc2 libzstd1 tini \
        tzdata wget zlib1g \
    && rm -rf /var/lib/apt/lists/*
RUN useradd --uid 10001 --no-create-home --home-dir /data --shell /usr/sbin/nologin martlet
# Compose files for Neo4j's image name its user.
RUN useradd --uid 7474 --user-group --no-create-home --home-dir /var/lib/neo4j --shell /usr/sbin/nologin neo4j
RUN install -d -o martlet -g martlet /import /var/lib/neo4j
# A named volume takes the mode of its directory, and the container may run as any user.
RUN install -d -o martlet -g martlet -m 777 /logs /data /var/lib/neo4j/data /backups
RUN install -d /startup /usr/share/doc/martlet
RUN ln -s /import /logs /usr/local/bin /var/lib/neo4j
RUN ln -s /usr/local/bin/entrypoint /startup/docker-entrypoint.sh
COPY --from=build /out/martlet /usr/local/bin/martlet
COPY --from=build /out/copyright /usr/share/doc/martlet/copyright
COPY docker/entrypoint docker/neo4j deploy/packaging/neo4j/cypher-shell /usr/local/bin/
RUN ln -s neo4j /usr/local/bin/neo4j-admin

# Turns on the image's defaults, which every file and variable overrides: docs/operating/containers.md.
ENV MARTLET_IMAGE_ROOT=/
ENV NEO4J_HOME=/var/lib/neo4j

WORKDIR /data
VOLUME /data
# HTTP, HTTPS, Bolt, backups, replication, coordinator.
EXPOSE 7474 7473 7687 6362 6001 5001
HEALTHCHECK --interval=5s --timeout=3s --start-period=30s CMD ["/usr/local/bin/martlet", "server", "health"]
# It gives up root.
ENTRYPOINT ["/usr/local/bin/entrypoint"]
CMD ["server", "console"]

FROM runtime AS neo4j
ENV MARTLET_IMAGE_TARGET=neo4j
# Health checks with wget leave their files here, and not in the data volume.
WORKDIR /var/lib/neo4j
VOLUME /logs

# The last stage is what a build without --target gives.
FROM runtime AS martlet
