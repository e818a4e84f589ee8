/** A broken invariant. Violations with the same `kind` are treated as one fault when a trace is shortened. */
export class Violation extends Error {
  constructor(
    readonly kind: string,
    detail: string,
  ) {
    super(`${kind}\n${detail}`);
  }
}

const INVARIANTS = ['1', '2', '3', '4', '5', '6', '7'];
const exercised = new Set<string>();

/** Returns the invariants that nothing has put to the test since the last call. */
export function takeUnexercised(): string[] {
  const unexercised = INVARIANTS.filter((invariant) => !exercised.has(invariant));
  exercised.clear();
  return unexercised;
}

/** @param kind starts with the invariant's number */
export const markExercised = (kind: string): void => void exercised.add(kind.charAt(0));

export function expectThat(condition: boolean, kind: string, detail: string): void {
  markExercised(kind);
  if (!condition) throw new Violation(kind, detail);
}
