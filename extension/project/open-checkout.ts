/** Opens a `Checkout`, through which the editor makes every change to a project. Does not import `vscode`. */

import { EventEmitter } from 'node:events';
import { PERSON_POLICY, type Policy } from '../../core/client/operations/change';
import { type Checkout, openCheckout } from '../../core/client/operations/checkout';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import type { Env } from '../../core/machine/files/platform';

/** In the editor, a task's row shows what its readers see, so marking it as done also shares that. */
const EDITOR_POLICY: Policy = { ...PERSON_POLICY, sharesTaskState: true };

/** Emits a `note` for the user when any command changes the status of an imported entry. */
export const sourceNotes = new EventEmitter<{ note: [message: string] }>();

/** Open one for each command, because a checkout doesn't notice what other programs change. */
export const openEditorCheckout = (paths: ProjectPaths, env: Env = process.env): Promise<Checkout> =>
  openCheckout(paths, { env, tool: 'vscode', onSourceNote: (note) => sourceNotes.emit('note', note) }, EDITOR_POLICY);
