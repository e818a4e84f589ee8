/** The benchmark payload: 512 bytes, unique per entry and identical across contenders. */
export const PAYLOAD_BYTES = 512;

const FILLER = 'Decided to keep the shared log as plain JSON lines so that it can be read with ordinary tools. ';
const body = FILLER.repeat(Math.ceil(PAYLOAD_BYTES / FILLER.length));

/**
 * Returns exactly {@link PAYLOAD_BYTES} bytes of ASCII text that starts with the entry number and needs no JSON
 * escaping.
 */
export function payload(number: number): string {
  const title = `Entry ${number} `;
  return title + body.slice(0, PAYLOAD_BYTES - title.length - 1) + '.';
}
