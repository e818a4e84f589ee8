/** Gives an agent the answer of `ctx why` when its query is a file's path. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import type { Catalog } from '../../core/client/catalog/catalog';
import { findFileEntries } from '../../core/client/catalog/code-links';
import { readCodeText } from '../../core/client/project/code-file';
import { describeLinks } from '../../core/code-links/link-text';
import { extractSentences } from '../../core/search/excerpts';
import { type EntryQuery, createEntryTest } from '../../core/view/entry-query';
import { resolveCodeLocation } from '../common/code-location';

const NO_RESULT = { hits: [], note: '' };

/** @returns no hits unless the query names a file or folder of this project, and a note if it couldn't be read */
export async function searchByPath(catalog: Catalog, text: string, query: EntryQuery) {
  const { paths, env } = catalog.options;
  // A single word such as "docs" is a topic, even if a folder has that name.
  if (!/[./\\]/.test(text) || text.includes('\0')) return NO_RESULT;
  try {
    const location = await resolveCodeLocation(text.replace(/^(["`])(.*)\1$/, '$2'), [paths.root], env);
    if (location.paths.root !== fs.realpathSync.native(paths.root)) return NO_RESULT;
    const { file, lines: range } = location;
    const { lines, problem } = readCodeText(path.join(paths.root, file));
    const { linked } = await findFileEntries(catalog, { file, lines }, range);
    const isMatch = createEntryTest(query, catalog.project);
    const hits = linked
      .filter(({ entry }) => isMatch(entry))
      .map(({ entry, links }) => ({ entry, line: `(${describeLinks(links)}) ${extractSentences(entry.content)}` }));
    return { hits, note: problem === undefined ? '' : `The file ${problem}, so it wasn't searched for citations. ` };
  } catch (error) {
    if (error instanceof HubError && error.code === 'usage') return NO_RESULT;
    throw error;
  }
}
