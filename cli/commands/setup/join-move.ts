/** The terminal's side of following a hub to a new address: the question and the report. */

import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import {
  describeLeftBehind,
  followHub,
  type MoveOptions,
  type MoveResult,
  type MoveTarget,
} from '../../../core/client/setup/move-hub';
import { createPrompter, type InputFlags } from '../../../core/machine/terminal/prompts';
import { formatPublicAddress } from '../../../core/model/protocol/public-address';
import { CERTIFICATE_AUTHORITY } from '../../../core/model/protocol/token';
import { createNoticePrinter, pluralize, sanitizeLine } from '../../common/output';

export interface MoveFlags extends InputFlags {
  readonly yes?: boolean;
}

interface MoveOutcome {
  readonly move: MoveResult | undefined;
  /** Set if projects were left behind because the user didn't vouch for the server. */
  readonly refusal: HubError | undefined;
}

export async function moveProjects(target: MoveTarget, flags: MoveFlags, io: ProgramIo): Promise<MoveOutcome> {
  let refusal: HubError | undefined;
  const confirm: MoveOptions['confirm'] = async ({ address, doubt, trust: serverTrust }, projectDirs) => {
    const projectList = projectDirs.map((dir) => `  ${sanitizeLine(dir)}\n`).join('');
    io.stderr(`ctx can't verify that the server at ${address} is your hub: ${sanitizeLine(doubt)}.\n`);
    io.stderr(
      `Moving gives it this machine's tokens${projectList === '' ? '.' : ', and the entries of:'}\n${projectList}`,
    );
    if (flags.yes === true || (await createPrompter(flags, io)?.confirm(`Move to ${address}?`)) === true) return true;

    const argument =
      serverTrust === CERTIFICATE_AUTHORITY
        ? address
        : formatPublicAddress({ addresses: [address], trust: serverTrust });
    const advice = shellCommand`If your hub's operator confirms the address, run: ctx join ${argument} --yes`;
    refusal = new HubError('wrong_hub', 'Your existing projects and tokens were not moved.', { advice });
    return false;
  };

  const move = await followHub(target, { ...io, confirm });
  for (const dir of move?.leftBehind ?? []) createNoticePrinter(io)(describeLeftBehind(dir));
  return { move, refusal };
}

export function formatMovedProjects({ projects }: MoveResult): string {
  const lines = projects.map(({ dir, sentCount }) => {
    const sentText = sentCount === 0 ? '' : ` (sent ${pluralize(sentCount, 'entry', 'entries')})`;
    return `  ${sanitizeLine(dir)}${sentText}\n`;
  });
  return lines.length === 0 ? '' : `These projects now use the new address:\n${lines.join('')}`;
}

export const moveToJson = ({ projects, oldCopies }: MoveResult): object => ({
  projects: projects.map(({ dir, sentCount, error }) => ({ folder: dir, sent: sentCount, error: error?.message })),
  old_copies: oldCopies.map(({ address }) => address),
});

export function printMoveWarnings({ projects, oldCopies }: MoveResult, io: ProgramIo): void {
  const warn = createNoticePrinter(io);
  for (const { dir, error } of projects) if (error !== undefined) warn(`${dir} has not synced yet. ${error.message}`);
  // One process may respond at several addresses.
  const oldCopy = oldCopies.find(({ dataDir }) => dataDir !== undefined) ?? oldCopies[0];
  if (oldCopy === undefined) return;
  const advice =
    oldCopy.dataDir === undefined
      ? 'Ask its operator to stop it.'
      : shellCommand`To stop it: ctx hub stop --data-dir ${oldCopy.dataDir}`;
  warn(
    `An old copy of the hub still runs at ${oldCopy.address}, and anyone who hasn't moved still shares there. ${advice}`,
  );
}
