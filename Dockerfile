# Ringside in a container: see docs/hosting.md. The binary is that of `make release` on Linux, or one of a release.
ARG BINARY=local

FROM scratch AS local
COPY target/release/ringside /

FROM scratch AS released
ARG TARGETARCH
COPY target/image/$TARGETARCH/ringside /

FROM $BINARY AS binary

FROM --platform=$BUILDPLATFORM alpine:3.22 AS certificates

FROM busybox:1.37
COPY --from=binary /ringside /bin/ringside
COPY --from=certificates /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
USER 65534:65534
EXPOSE 8080
# The first process of a container ignores SIGTERM. This one has nothing to save.
STOPSIGNAL SIGKILL
HEALTHCHECK --interval=30s --timeout=3s CMD ["wget", "-q", "-O", "/dev/null", "http://127.0.0.1:8080/"]
ENTRYPOINT ["/bin/ringside", "serve", "--listen", "0.0.0.0:8080"]
