/** Joins an entry with the sections below it that keep it from being shared, if the user agrees. */

import { HubError } from '../../base/errors';
import { applySplice } from '../../model/context-files/insert';
import { joinSections } from '../../model/context-files/join-sections';
import { filterWithinSpan } from '../../model/context-files/outline';
import type { LeftOutSections } from '../../model/context-files/section-notes';
import { updateLocalEntry } from '../project/local-entries';
import { findUnsharedTail } from '../share-states/left-out-text';
import type { Step } from './change';
import { createChangedError } from './edit-files';
import type { LoadedProject } from './loaded-project';

/** @throws HubError `locked` if the text has changed since the step was planned, or `invalid` if it can't be joined */
export async function writeJoinedEntry(
  loaded: LoadedProject,
  { id, type, location }: Step,
  { file, line, text }: LeftOutSections,
): Promise<void> {
  const { paths, project, options } = loaded;
  const versions = await loaded.readVersions();
  await updateLocalEntry(paths, type, { project, ...(options.signal && { signal: options.signal }) }, (entries) => {
    const match = entries.find((entry) => entry.id === id && entry.source.file === file);
    const tail = match && findUnsharedTail(match, project, versions);
    if (match === undefined || tail === undefined) throw createChangedError(file);

    const fileText = match.source.text;
    const splice = joinSections(fileText, tail);
    const sectionSpan = { start: tail.sections[0]?.heading.start ?? 0, end: splice.span.end };
    const entryText = fileText.slice(match.entry.span.start, match.entry.span.end);
    const sectionText = fileText.slice(sectionSpan.start, sectionSpan.end);
    if (entryText !== location?.text || sectionText !== text) throw createChangedError(file);

    // An unclosed code fence or comment runs to the end of the file, so the entries below it would be shared too.
    const blocks = filterWithinSpan(match.source.outline.opaqueBlocks, splice.span);
    if (blocks.some(({ isClosed, depth }) => !isClosed && depth === 0)) {
      const problem = `The section at ${file}:${line} has a code fence or comment that is never closed.`;
      throw new HubError('invalid', problem, { advice: 'Close it, and share the entry again.' });
    }
    return { ...match, newText: applySplice(fileText, splice) };
  });
}
