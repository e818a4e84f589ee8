/** Describes how an imported file differs from its entries, for the CLI and the editor. */

/** A source file and how many of its entries are out of date, by reason. */
export interface StaleSource {
  readonly source: string;
  readonly added: number;
  readonly changed: number;
  /** Entries that are gone from the source, but are still in `.context`. */
  readonly removed: number;
  /** Entries that were edited both in the source and in `.context`. */
  readonly conflicts: number;
}

/** Returns a line such as `AGENTS.md: 1 new, 2 changed`. */
export function formatStaleSource({ source, added, changed, removed, conflicts }: StaleSource): string {
  const counts = [
    [added, 'new'],
    [changed, 'changed'],
    [removed, 'removed'],
    [conflicts, 'also edited in .context'],
  ] as const;
  const parts = counts.filter(([count]) => count !== 0).map(([count, label]) => `${count} ${label}`);
  return `${source}: ${parts.join(', ')}`;
}
