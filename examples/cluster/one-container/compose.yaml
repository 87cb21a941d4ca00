# One Loki that keeps its logs on a volume.
services:
  loki:
    image: grafana/loki:3.7.6
    command: -config.file=/etc/loki/loki.yaml
    restart: unless-stopped
    # Time for the flush on shutdown. The default is 10 seconds.
    stop_grace_period: 5m
    ports:
      # Loki has no login, so only this machine may connect.
      - 127.0.0.1:3100:3100
    volumes:
      - ./loki.yaml:/etc/loki/loki.yaml:ro
      - loki:/loki

volumes:
  loki:
