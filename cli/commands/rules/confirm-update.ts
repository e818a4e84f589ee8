/**
 * Checks whether a change to `.context/followed/` that weakens a rule really came from the rule's source, for `ctx
 * check`. Anyone can edit those files so that they look like an update, so this fetches the source and compares.
 */

import { decodeTextFile, normalizeNewlines } from '../../../core/base/decode';
import type { ProgramIo } from '../../../core/base/program-io';
import { prepareUpdate, type PreparedUpdate } from '../../../core/client/follow/update-sources';
import { projectPaths } from '../../../core/client/project/project-directory';
import type { ApparentUpdate, UpdateVerdict } from '../../../core/client/rules/check-rule-changes';
import { readRuleBytes } from '../../../core/client/rules/rule-files';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { MAX_FOLLOWED_FILE_BYTES } from '../../../core/rules/base/limits';
import { formatFollowedFile, getFollowedFile } from '../../../core/rules/formats/followed-file';

const FETCH_TIMEOUT_MS = 20_000;

/** Compares only the weakened rules, because the source may have moved on since the update was proposed. */
function agreesWithSource(
  { root, source, weakenings }: ApparentUpdate,
  { changes, nextSource }: PreparedUpdate,
): boolean {
  const differingIds = new Set(changes.flatMap(({ oldRule, newRule }) => [oldRule?.id, newRule?.id]));
  const isSameFile = (): boolean => {
    const text = decodeTextFile(readRuleBytes(root, getFollowedFile(source.name), MAX_FOLLOWED_FILE_BYTES));
    return normalizeNewlines(text ?? '') === formatFollowedFile(source.name, nextSource, sha256Hex);
  };
  return weakenings.every(({ id, kind }) => (kind === 'edited' ? isSameFile() : !differingIds.has(id)));
}

/**
 * Fetches the source to see whether it made the changes. There is no other evidence, because anyone who can push can
 * forge a commit's author.
 */
export async function confirmUpdate(update: ApparentUpdate, io: ProgramIo): Promise<UpdateVerdict> {
  const signal = AbortSignal.any([io.signal, AbortSignal.timeout(FETCH_TIMEOUT_MS)]);
  const context = { paths: projectPaths(update.root), env: io.env, signal };
  const fetchedUpdate = await prepareUpdate(update.source, context).catch(() => io.signal.throwIfAborted());
  if (fetchedUpdate === undefined) return 'unreachable';
  return agreesWithSource(update, fetchedUpdate) ? 'confirmed' : 'not confirmed';
}
