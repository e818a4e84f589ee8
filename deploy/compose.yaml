# Runs a single hub on port 9900. Set HUB_ADDRESS to the hostname or IP address that clients use to reach this machine:
#   export HUB_ADDRESS=hub.example.org
#   docker compose --file deploy/compose.yaml up --detach
#   docker compose --file deploy/compose.yaml exec hub ctx hub invite ada
services:
  hub:
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    restart: unless-stopped
    # Otherwise, each new container gets another name, and looks like another machine.
    hostname: hub
    environment:
      CTX_HUB_ADVERTISE: ${HUB_ADDRESS:?set it to the hostname or IP address of this machine}:9900
    ports:
      - 9900:9900
    volumes:
      - hub:/data
      - backups:/backups
      # For mirrors over SSH: a folder with a deploy key and known_hosts, owned by the user with ID 1000.
      # - ./ssh:/home/node/.ssh:ro

volumes:
  hub:
  backups:
