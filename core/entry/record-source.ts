/** Links an entry to the decision record that it was converted from. No I/O. */
import type { PublishedEntry } from './entry';
import { parseMirrorMeta } from './mirror-meta';

type Text = Pick<PublishedEntry, 'type' | 'content'>;

/** Returns the record's path in its project. Import writes this field last. */
export const findRecordPath = ({ type, content }: Text): string | undefined =>
  type === 'decision' ? [...content.matchAll(/^\*\*Source\*\*: (.+)$/gm)].at(-1)?.[1]?.trim() : undefined;

/** Like {@link findRecordPath}, but only for a mirror's version, and only for a path inside the project. */
export function findMirroredRecord(version: Text & Parameters<typeof parseMirrorMeta>[0]): string | undefined {
  const record = parseMirrorMeta(version)?.isRecord === true ? findRecordPath(version) : undefined;
  return record === undefined || /^[/\\]|^\w:|(?:^|[/\\])\.\.[/\\]/.test(record) ? undefined : record;
}
