/** Gets the names that a text can mention, and tells the writer whom a shared text does. */

import { MINUTE_MS } from '../../core/base/units';
import type { MentionNotice } from '../../core/client/operations/checkout';
import { getPersonName } from '../../core/model/entry/entry';
import { DISMISS_ACTION, showWarning } from '../common/vscode-helpers';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';

interface LoadedNames {
  readonly names: Promise<readonly string[]>;
  readonly hubId: string | undefined;
  readonly expiresMs: number;
}

/** Names are needed on each key, so they are kept for a while. */
const loadedNames = new WeakMap<Project, LoadedNames>();

async function loadNames({ paths, connection }: Project): Promise<readonly string[]> {
  const checkout = await openEditorCheckout(paths);
  const names = await checkout.listUserNames();
  return names.filter((name) => name !== getPersonName(connection?.client ?? ''));
}

/** Lists the other users that the project's texts can mention. After a failure, the list is empty, since it is only a help. */
export function listUserNames(project: Project): Promise<readonly string[]> {
  const hubId = project.connection?.hubId;
  const loaded = loadedNames.get(project);
  if (loaded !== undefined && loaded.hubId === hubId && Date.now() < loaded.expiresMs) return loaded.names;

  const names = loadNames(project).catch(() => []);
  loadedNames.set(project, { names, hubId, expiresMs: Date.now() + MINUTE_MS });
  return names;
}

/** Adds whom a text mentions to the message that says that it was shared. */
export const addMentionSummary = (message: string, summary: string | undefined): string =>
  summary === undefined ? message : `${message} · ${summary}`;

export function warnAboutMentions({ warning }: MentionNotice): void {
  if (warning !== undefined) void showWarning(warning, DISMISS_ACTION);
}
