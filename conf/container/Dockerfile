# The image of a node. Build it in the root folder of the project, after ./mvnw -DskipTests package:
#
#     docker build -t whatnot -f conf/container/Dockerfile .
#
# compose.yaml in this folder runs three nodes. You can use any base image with bash and Java 25 or newer.
ARG BASE=eclipse-temurin:25-jre
FROM ${BASE}

# ADD unpacks the archive.
ADD conf/package/target/whatnot-*.tar.gz /opt/
COPY conf/container/health /usr/local/bin/whatnot-health
RUN ln -s /opt/whatnot-* /opt/whatnot && ln -s /opt/whatnot/bin/whatnot /opt/whatnot/bin/whatnot-node /usr/local/bin/ \
  && /opt/whatnot/bin/prepare

# The node's votes must survive the container, so each node needs its own volume.
RUN mkdir -p /var/lib/whatnot && chown 10001:10001 /var/lib/whatnot
VOLUME /var/lib/whatnot
USER 10001:10001

# In a container network, a node must listen on all addresses. So it refuses to start without WHATNOT_SECRET, or TLS and
# access control, or WHATNOT_INSECURE=true. The heap is 70 % of the container's memory, unless WHATNOT_NODE_OPTS has -Xmx.
ENV WHATNOT_DATA=/var/lib/whatnot \
    WHATNOT_LISTEN_CLIENT=0.0.0.0:7400 \
    WHATNOT_LISTEN_RAFT=0.0.0.0:7401 \
    WHATNOT_LISTEN_HTTP=0.0.0.0:7402 \
    WHATNOT_HEAP_PERCENT=70
EXPOSE 7400 7401 7402
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["whatnot-health"]

# On SIGTERM, a leader hands over leadership before it stops.
STOPSIGNAL SIGTERM
ENTRYPOINT ["whatnot-node"]
