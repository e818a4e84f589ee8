/** Reads the guidelines in a project's instruction files, without importing them. Does not import `vscode`. */
import fs from 'node:fs';
import path from 'node:path';
import { getErrorMessage } from '../../core/base/errors';
import { listGuidelineFiles } from '../../core/client/project/guideline-sources';
import { decodeCheckedContent } from '../../core/client/rules/checked-files';
import { readWorkingTreeFile } from '../../core/client/rules/working-tree';
import { addHeadingContext } from '../../core/import/guideline-headings';
import { parseImportFile } from '../../core/import/parse-file';
import { isGuidelineFile, isImportable } from '../../core/import/source-locations';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { MAX_CHECKED_FILE_BYTES } from '../../core/rules/limits';
import type { Guideline, GuidelineList } from './rule-info';
import { draftRuleFromEntry } from './suggestions';

const MAX_FILE_LENGTH = 256 * 1024;
/** How much of a line's start identifies the guideline that begins there. */
const PREFIX_LENGTH = 60;
const LINE_MARKERS = /^\s*(?:(?:#{1,6}|[-*+]|\d+[.)]|\[[ xX]\])\s+)*/;

/** The parser reports no positions, so look for the line with the most text in common with the title. */
function findLine(linePrefixes: readonly string[], title: string): number {
  const lengths = linePrefixes.map((prefix) => (title.includes(prefix) ? prefix.length : 0));
  return lengths.indexOf(lengths.reduce((longest, length) => Math.max(longest, length), 0)) + 1;
}

/** @param file relative to the project, with forward slashes */
function parseGuidelines(file: string, text: string): Guideline[] {
  const linePrefixes = text
    .split(/\r\n?|\n/)
    .map((line) => line.replace(LINE_MARKERS, '').replaceAll(/\s+/g, ' ').trim().slice(0, PREFIX_LENGTH));
  return parseImportFile(file, text).entries.map((entry) => {
    const { title, body = '' } = addHeadingContext(entry);
    return { file, line: findLine(linePrefixes, entry.title), draft: draftRuleFromEntry(`${title}\n\n${body}`) };
  });
}

/** Finds the guideline that a line belongs to. @returns undefined on a blank line or a heading */
export function findGuidelineAt(file: string, text: string, line: number): Guideline | undefined {
  const lines = text.split(/\r\n?|\n/);
  const guidelines = parseGuidelines(file, text).toSorted((a, b) => a.line - b.line);
  const nearest = guidelines.findLast((guideline) => guideline.line <= line);
  if (nearest === undefined || nearest.line === line) return nearest;
  const startsNewItem = (lineText: string): boolean => /^(?:#|[-*+] |\d+[.)] )/.test(lineText);
  return lines[line - 1]?.trim() === '' || lines.slice(nearest.line, line).some(startsNewItem) ? undefined : nearest;
}

/** Follows a link only to a document in the project, because a repository could link `AGENTS.md` to a secret. */
function readGuidelineFile(root: string, file: string): string {
  const realFile = toRelativePath(root, fs.realpathSync.native(path.join(root, file)));
  if (realFile !== file && (realFile.startsWith('../') || path.isAbsolute(realFile) || !isImportable(realFile)))
    return '';
  const text = decodeCheckedContent(readWorkingTreeFile(root, realFile, MAX_CHECKED_FILE_BYTES)) ?? '';
  if (text.length > MAX_FILE_LENGTH) throw new Error(`The file is larger than ${MAX_FILE_LENGTH / 1024} KiB.`);
  return text;
}

/** Lists each guideline once, although teams often copy `AGENTS.md` to `CLAUDE.md`. Runs Git. */
export async function readProjectGuidelines(projectRoot: string): Promise<GuidelineList> {
  const root = fs.realpathSync.native(projectRoot);
  const guidelinesByKey = new Map<string, Guideline>();
  const problems: string[] = [];
  for (const file of (await listGuidelineFiles(root)).filter(isGuidelineFile)) {
    try {
      for (const guideline of parseGuidelines(file, readGuidelineFile(root, file))) {
        const key = [guideline.draft.title, ...guideline.draft.globs].join('\n');
        if (!guidelinesByKey.has(key)) guidelinesByKey.set(key, guideline);
      }
    } catch (error) {
      problems.push(`Couldn't read ${file}. ${getErrorMessage(error)}`);
    }
  }
  return { guidelines: [...guidelinesByKey.values()], problems };
}
