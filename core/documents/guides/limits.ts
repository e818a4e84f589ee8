/** Limits on one project's guides. They are several times what the largest repositories that we measured have. */

export const MAX_GUIDES = 2_000;
export const MAX_TOTAL_GUIDE_BYTES = 16 * 1024 * 1024;
export const MAX_GUIDE_BYTES = 512 * 1024;
