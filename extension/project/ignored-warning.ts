/** Warns when a command has written files that Git won't commit. */

import { DISMISS_ACTION, showWarning } from '../common/vscode-helpers';
import { createIgnoredCheck, type IgnoredCheck } from './ignored-check';

export const showIgnoredWarning: IgnoredCheck = createIgnoredCheck((message) => showWarning(message, DISMISS_ACTION));
