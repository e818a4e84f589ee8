/** Stores each component of a vector in one byte, and compares vectors. */

export const DIMENSIONS = 384;

export interface StoredVector {
  readonly components: Int8Array;
  readonly length: number;
}

export const toStoredVector = (components: Int8Array): StoredVector => ({
  components,
  length: Math.sqrt(components.reduce((sum, value) => sum + value * value, 0)),
});

export function quantize(vector: Float32Array): StoredVector {
  const scale = 127 / Math.max(...vector.map(Math.abs));
  return toStoredVector(Int8Array.from(vector, (value) => Math.round(value * scale)));
}

/** @param query a vector of length 1 */
export function computeCosine(query: Float32Array, { components, length }: StoredVector): number {
  let sum = 0;
  for (let index = 0; index < DIMENSIONS; index++) sum += (query[index] ?? 0) * (components[index] ?? 0);
  return sum / length;
}
