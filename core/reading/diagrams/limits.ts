/** Limits on Mermaid diagrams, which are untrusted text. */

export const MAX_DIAGRAM_LENGTH = 50_000;
export const MAX_DIAGRAM_EDGES = 500;
export const MAX_SVG_LENGTH = 2_000_000;
export const MAX_DIAGRAMS_PER_PAGE = 50;
export const DIAGRAM_TIMEOUT_MS = 10_000;
