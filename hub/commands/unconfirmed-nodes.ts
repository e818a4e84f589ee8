/** The warning for a change to access that some nodes may not have yet. */

import { describeUnconfirmedNodes } from '../../core/model/protocol/unconfirmed-nodes';
import type { CommandRun } from './command-helpers';

export function warnOfUnconfirmedNodes({ io }: Pick<CommandRun, 'io'>, nodes: readonly string[] | undefined): void {
  if (nodes !== undefined) io.stderr(`ctx: warning: ${describeUnconfirmedNodes(nodes)}\n`);
}
