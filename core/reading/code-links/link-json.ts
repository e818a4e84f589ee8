/** Serializes an entry with its links, for `ctx why` and `ctx review`. */

import { extractSummary } from '../search/excerpts';
import { toEntryJson } from '../view/entry-json';
import type { LinkedEntry, FileLink, ChangeLink } from './file-links';

export function toLinkedJson({ entry, links }: LinkedEntry<FileLink & Partial<ChangeLink>>): object {
  return {
    ...toEntryJson(entry),
    summary: extractSummary(entry.content),
    links: links.map(({ kind, text, file, lines, isAmbiguous, pending }) => ({
      kind,
      text,
      file,
      line: lines?.start,
      end_line: lines?.end,
      draft_edit: pending === 'draft edit' ? true : undefined,
      ambiguous: isAmbiguous === true ? true : undefined,
    })),
  };
}
