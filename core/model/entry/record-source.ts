/** Links an entry to the file of the decision record (an ADR) that it was converted from. */

import { getSourcePath } from '../fields/parse';
import type { PublishedEntry } from './entry';
import { parseMirrorMeta } from './mirror-meta';

type Text = Pick<PublishedEntry, 'type' | 'content'>;

/** The extension of a record, or of its page on a website. */
export const RECORD_EXTENSION = /\.(?:mdx?|markdown|adoc|asciidoc|rst|html)$/i;

/** Matches a path that may lead out of the project, such as `/etc/a`, `C:a` or `docs/../../a`. */
const ESCAPING_PATH = /^[/\\]|^\w:|(?:^|[/\\])\.\.[/\\]/;

/** Only a decision comes from a record. */
export const findRecordPath = ({ type, content }: Text): string | undefined =>
  type === 'decision' ? getSourcePath(content) : undefined;

/** Like {@link findRecordPath}, but only for a mirror's version, and only for a path inside the project. */
export function findMirroredRecord(version: Text & Parameters<typeof parseMirrorMeta>[0]): string | undefined {
  const record = parseMirrorMeta(version)?.isRecord === true ? findRecordPath(version) : undefined;
  return record === undefined || ESCAPING_PATH.test(record) ? undefined : record;
}
