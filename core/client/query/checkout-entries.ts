/** Presents the entries in a project's files to `Lifecycles`. In its own checkout, a file's text and status apply. */
import { lazy } from '../../base/lazy';
import type { EntryType } from '../../entry/entry';
import type { CheckoutEntries } from '../../machine/cache-db/version-source';
import type { Version, Versions } from '../../review/lifecycle';
import type { VersionIndex } from '../outbox/entry-versions';

interface FileEntry {
  readonly id: string;
  readonly type: EntryType;
  readonly content: string;
  readonly date?: string | undefined;
}

export function createCheckoutEntries(
  entries: readonly FileEntry[],
  origin: string,
  sharedVersions: VersionIndex | undefined,
): CheckoutEntries {
  const listIds = (id: string): string[] => [id, ...(sharedVersions?.get(id) ?? []).map((version) => version.id)];
  const toVersion = ({ id, type, content, date = '' }: FileEntry): Version => {
    const first = sharedVersions?.get(id)?.find(({ sequence = 0, redacted }) => sequence > 0 && redacted !== true);
    return { origin, id, type, content, timestamp: date, sequence: first?.sequence ?? Infinity, isInFile: true };
  };
  // A file has the first version's ID, while another entry refers to whichever version its author read.
  const indexEntries = lazy(() => new Map(entries.flatMap((entry) => listIds(entry.id).map((id) => [id, entry]))));
  const versionsByEntry = new Map<FileEntry, Versions>();
  return {
    find(name) {
      const entry = name.origin === origin ? indexEntries().get(name.id) : undefined;
      if (entry === undefined) return undefined;
      const versions: Versions = versionsByEntry.get(entry) ?? [toVersion(entry)];
      versionsByEntry.set(entry, versions);
      return versions;
    },
    claimants: entries.filter(({ content }) => content.includes('**Replaces')).map(toVersion),
    listIds: ([{ id }]) => listIds(id),
  };
}
