decisions: docs/adr
