/** Tells an update of followed rules from a change that imitates one. Only the source itself can't be imitated. */
import type { ProgramIo } from '../../../core/base/program-io';
import { prepareUpdate, type PreparedUpdate } from '../../../core/client/follow/update-sources';
import { tryGit } from '../../../core/git/stream';
import { projectPaths } from '../../../core/client/project/project-directory';
import type { ApparentUpdate } from '../../../core/client/rules/check-rule-changes';
import { UPDATE_AUTHOR } from '../../../core/rules/commit-check';
import { formatFollowedFile, getFollowedFile } from '../../../core/rules/followed-file';
import { decodeTextFile, normalizeNewlines } from '../../../core/rules/decode';
import { MAX_FOLLOWED_FILE_BYTES } from '../../../core/rules/limits';
import { readRuleBytes } from '../../../core/client/rules/rule-files';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { sanitizeLine } from '../../common/output';

const FETCH_TIMEOUT_MS = 20_000;

/** Compares only the weakened rules, because the source may have moved on since the update was proposed. */
function agreesWithSource(
  { root, source, weakenings }: ApparentUpdate,
  { changes, next: nextSource }: PreparedUpdate,
): boolean {
  const differingIds = new Set(changes.flatMap(({ before: oldRule, after: newRule }) => [oldRule?.id, newRule?.id]));
  const isSameFile = (): boolean => {
    const text = decodeTextFile(readRuleBytes(root, getFollowedFile(source.name), MAX_FOLLOWED_FILE_BYTES));
    return normalizeNewlines(text ?? '') === formatFollowedFile(source.name, nextSource, sha256Hex);
  };
  return weakenings.every(({ id, kind }) => (kind === 'edited' ? isSameFile() : !differingIds.has(id)));
}

async function isCommittedByUpdateJob({ root, baseline }: ApparentUpdate): Promise<boolean> {
  const args = ['log', '--no-show-signature', '--no-merges', '--format=%ae%n%ce', `${baseline}..HEAD`];
  const emails = (await tryGit(root, args))?.split('\n');
  return emails?.every((address) => address === UPDATE_AUTHOR.email) === true;
}

/**
 * Fetches the source to see whether it made the changes. A pull request's job often can't read a private source. The
 * update job's commits are then accepted, with a message, because anyone who can push could forge their author.
 */
export async function confirmUpdate(update: ApparentUpdate, io: ProgramIo): Promise<boolean> {
  const signal = AbortSignal.any([io.signal, AbortSignal.timeout(FETCH_TIMEOUT_MS)]);
  const context = { paths: projectPaths(update.root), env: io.env, signal };
  const fetchedUpdate = await prepareUpdate(update.source, context).catch(() => io.signal.throwIfAborted());
  if (fetchedUpdate !== undefined) return agreesWithSource(update, fetchedUpdate);
  if (update.weakenings.some(({ kind }) => kind === 'edited') || !(await isCommittedByUpdateJob(update))) return false;
  const lines = update.weakenings.map(({ message }) => `  ${message}`);
  io.stderr(
    [`Couldn't reach ${update.source.name} to confirm that this update comes from it:`, ...lines]
      .map((line) => `${sanitizeLine(line)}\n`)
      .join(''),
  );
  return true;
}
