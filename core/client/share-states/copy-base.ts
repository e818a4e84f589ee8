/**
 * Handles one special case for `VersionHistory.findBase`: whether a "copy" is based on the newest shared version. A
 * copy is the entry that `ctx import` has written to `.context` from a decision record, such as
 * `docs/adr/0001-use-sqlite.md`.
 *
 * The newest version may have been shared from the record's own file, or from a copy that was never committed. The
 * history of `.context` has neither, so this looks at the history of the record's file.
 */

import fs from 'node:fs';
import path from 'node:path';
import { decodeTextFile } from '../../base/decode';
import { onHubError } from '../../base/errors';
import { MAX_CONTENT_BYTES } from '../../base/limits';
import { formatRecordContent } from '../../documents/records/content';
import { readRecords } from '../../documents/records/read-records';
import type { FileTree } from '../../documents/records/record';
import { convertSources, parseSource } from '../../integrations/import/convert-sources';
import { listContentVariants } from '../../integrations/import/match-entries';
import { sha256 } from '../../machine/files/sha256';
import { readGitBlobs } from '../../machine/git/changes';
import { listFileVersions } from '../../machine/git/file-history';
import { formatLocalDate } from '../../model/context-files/entry-input';
import { removeFormatting } from '../../model/context-files/formatting';
import { removeFrontMatterComments } from '../../model/context-files/front-matter-comments';
import type { PublishedEntry } from '../../model/entry/entry';
import { getDeclaredStage } from '../../model/entry/status';
import { removeField } from '../../model/fields/edit';
import { getField } from '../../model/fields/parse';
import { parseRecordContent } from '../../model/fields/record-content';
import { isRemoval } from '../../model/lifecycle/verdicts';
import type { EntryVersion } from '../outbox/entry-versions';
import { formatSourceLine, matchesImportRecord, readImportHistoryText } from '../project/import-history';
import type { ProjectPaths } from '../project/project-directory';
import { findImportRecord, readImportSource } from '../project/stale-copies';
import { MAX_COMMITS } from './committed-records';
import { containsNewestVersion } from './committed-version';
import type { SharedTexts } from './shared-texts';

type Copy = Pick<PublishedEntry, 'id' | 'content'>;

/**
 * Another record can set these fields, by saying that it supersedes this one. So one file doesn't tell their values.
 */
const LINKED_FIELDS = ['status', 'replaces'] as const;

/** Lists a file's texts on this branch, newest first. */
async function listCommittedTexts(root: string, source: string): Promise<string[]> {
  const versions = await listFileVersions(root, `:(literal)${source}`, [`--max-count=${MAX_COMMITS}`]);
  const blobs = versions.map(({ blob }) => blob);
  const texts: string[] = [];
  for await (const { bytes } of readGitBlobs(root, blobs, MAX_CONTENT_BYTES)) texts.push(decodeTextFile(bytes) ?? '');
  return texts;
}

/**
 * Creates a test for whether a shared version was made from this text of the record's file, either directly or through
 * an imported copy.
 */
async function createSourceTest(root: string, source: string, text: string, copy: Copy) {
  const read: FileTree['read'] = () => Promise.resolve(new Map([[source, () => Buffer.from(text)]]));
  const { records } = await readRecords({ paths: [source], read }, { folders: [source] });

  const parsedSource = parseSource({ source, text }, (target) => fs.existsSync(path.join(root, target)));
  const { inputs } = convertSources([parsedSource], {
    now: formatLocalDate(new Date()),
    commitDates: new Map(),
    sha256,
  });
  const copies = inputs.flatMap((input) => [input, ...(input.earlierCopies ?? [])]).flatMap(listContentVariants);

  return (content: string): boolean => {
    if (isRemoval(content)) return false;
    const shared = parseRecordContent(content);
    const status = getDeclaredStage({ content });
    if (shared !== undefined) {
      const hasStatus = (other: string): boolean => getDeclaredStage({ content: other }) === status;
      return records.some(
        (record) =>
          removeFormatting(record.document) === removeFormatting(removeFrontMatterComments(shared.document)) &&
          [formatRecordContent(record, () => ''), copy.content].some(hasStatus),
      );
    }

    const keptFields = LINKED_FIELDS.filter((name) => getField(content, name) === getField(copy.content, name));
    const strip = (fullText: string): string => removeFormatting(keptFields.reduce(removeField, fullText));
    return copies.map(strip).includes(strip(content));
  };
}

/** Whether the record's file had the newest version's text at some point before the copy was imported from it. */
export async function isCopyBasedOnNewest(
  paths: ProjectPaths,
  copy: Copy,
  chain: readonly EntryVersion[],
  sharedTexts: SharedTexts,
): Promise<boolean> {
  const historyText = await readImportHistoryText(paths).catch(onHubError(() => ''));
  const importLogEntry = findImportRecord(historyText, copy.id);
  if (importLogEntry === undefined) return false;

  // A teammate's copy may have undone an edit that was made in `.context`, which the record's history doesn't show.
  const isNewestRecord = chain.slice(-1).some((version) => sharedTexts.isFromRecord(version));
  if (!isNewestRecord && !matchesImportRecord(importLogEntry, copy.content)) return false;

  const { source } = importLogEntry;
  const containsNewest = async (texts: readonly string[]): Promise<boolean> => {
    // The copy lacks whatever the record has gained since it was imported.
    const importedIndex = texts.findIndex((text) => historyText.includes(formatSourceLine(source, text).trim()));
    const textsUntilImport = importedIndex === -1 ? [] : texts.slice(importedIndex);
    const matches: EntryVersion[] = [];
    for (const text of textsUntilImport) {
      const isSameText = await createSourceTest(paths.root, source, text, copy);
      const match = chain.findLast((version) => isSameText(sharedTexts.getContent(version) ?? ''));
      if (match !== undefined) matches.push(match);
    }
    return containsNewestVersion(matches, chain);
  };

  const fileText = await readImportSource(paths.root, source);
  const fileTexts = fileText === undefined ? [] : [fileText];
  // Most records are unchanged, and need no Git.
  if (await containsNewest(fileTexts)) return true;
  const committedTexts = await listCommittedTexts(paths.root, source).catch(onHubError(() => []));
  return containsNewest([...fileTexts, ...committedTexts]);
}
