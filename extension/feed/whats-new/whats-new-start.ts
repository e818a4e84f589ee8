/**
 * The starting point on a new user's What's New page. Everything from before they joined counts as read, so without
 * it the page would be empty. It stays until they dismiss it. This module does not import `vscode`.
 */

import { loadReadMark, updateReadMark } from '../../../core/client/cache/read-marks';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { loadLatestEntries } from '../../../core/client/catalog/user-feed';
import type { ReceivedView } from '../../../core/reading/view/entry-view';

export interface StartSection {
  readonly title: string;
  /** Undefined if the entries come from any project. */
  readonly project: string | undefined;
  readonly entries: readonly ReceivedView[];
  /** How many more the project has. */
  readonly restCount: number;
}

const PROJECT_SECTIONS = [
  { category: 'convention', title: 'Conventions', limit: 10 },
  { category: 'decision', title: 'Latest decisions', limit: 5 },
  { category: 'proposed', title: 'Open proposals', limit: 5 },
] as const;

const MAX_TEAM_ENTRIES = 10;

/** Leaves out what has arrived or changed since the user joined, because that is news, and has its own card. */
export async function loadStartSections(catalog: Catalog): Promise<StartSection[]> {
  const { joinedAt = 0 } = (await loadReadMark(catalog.reader, catalog.options.env)) ?? {};
  if (joinedAt === 0) return [];

  const { project } = catalog;
  const contents = new Map(await catalog.listContents(project));
  const sections: StartSection[] = [];
  for (const { category, title, limit } of PROJECT_SECTIONS) {
    const sequences = (contents.get(category) ?? []).filter((sequence) => sequence <= joinedAt);
    const entries = await catalog.getShared(sequences.slice(0, limit));
    if (entries.length > 0) sections.push({ title, project, entries, restCount: sequences.length - entries.length });
  }
  if (sections.length > 0) return sections;

  // A new project has nothing of its own yet.
  const latestEntries = await loadLatestEntries(catalog, { limit: MAX_TEAM_ENTRIES });
  const entries = latestEntries.filter(
    ({ sequence, kind, stage }) => sequence <= joinedAt && kind !== 'task' && stage !== 'obsolete',
  );
  return entries.length === 0 ? [] : [{ title: 'Latest from your team', project: undefined, entries, restCount: 0 }];
}

export async function dismissStart({ reader, options }: Catalog): Promise<void> {
  await updateReadMark(reader, options.env, (mark) => ({ ...mark, joinedAt: undefined }));
}
