/** A broken invariant. Violations with the same `kind` are treated as one fault when a trace is shortened. */
export class Violation extends Error {
  constructor(
    readonly kind: string,
    detail: string,
  ) {
    super(`${kind}\n${detail}`);
  }
}

export function expectThat(condition: boolean, kind: string, detail: string): void {
  if (!condition) throw new Violation(kind, detail);
}
