/** What the hooks remember between runs, in `~/.ctx`. Neither prompts nor the content of files are stored. */

import { randomBytes } from 'node:crypto';
import fsp from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { tryParseJson } from '../../core/base/try-parse-json';
import { DAY_MS } from '../../core/base/units';
import { acquireLock } from '../../core/machine/files/file-lock';
import { createPrivateDir, ctxHome, type Env, replaceFile } from '../../core/machine/files/platform';
import { sha256Hex } from '../../core/machine/files/sha256';

const CONVERSATIONS_DIR = 'agent-conversations';
const RETENTION_MS = 30 * DAY_MS;
const LOCK_TIMEOUT_MS = 3_000;

/** The `startedAt` of a turn whose start no hook has seen. Every file has changed since then. */
export const UNKNOWN_START = 0;

/** A violation, identified by a hash of its rule and its text. */
const findingSchema = z.object({ file: z.string(), key: z.string(), amount: z.number().optional() });
export type KnownFinding = z.infer<typeof findingSchema>;

const baselineSchema = z.object({
  root: z.string(),
  /** The commit that was checked out, if any. */
  head: z
    .string()
    .regex(/^[0-9a-f]+$/)
    .optional(),
  /** The violations that the agent didn't cause, or has already been told about. */
  known: z.array(findingSchema),
  /** The same for commits and weakened rules, which have no location in the files. */
  knownIds: z.array(z.string()),
  /** The user's stashes, which the agent may restore. */
  stashes: z.array(z.string().regex(/^[0-9a-f]+$/)).optional(),
});

/** The state of a checkout when the turn started. */
export type CheckoutBaseline = z.infer<typeof baselineSchema>;

const turnSchema = z.object({
  startedAt: z.number(),
  /** The checkouts that the agent has been seen in. */
  roots: z.array(z.string()),
  baselines: z.array(baselineSchema),
  /** `idle` means that the agent is waiting for a prompt, which will start a new turn. */
  status: z.enum(['idle', 'working', 'sent-back']),
});

/** The agent's work on one prompt. */
export type AgentTurn = z.infer<typeof turnSchema>;

export const conversationSchema = z.object({
  /** The keys of the entries that the prompt hook has mentioned since the last compaction. */
  mentioned: z.array(z.string()).default([]),
  /** The IDs of the decisions that the stop hook has reminded the agent of. */
  reminded: z.array(z.string()).default([]),
  hasCorrectionHint: z.boolean().default(false),
  turn: turnSchema.optional(),
});

export type ConversationState = z.infer<typeof conversationSchema>;

export const getHookStateFile = (folder: string, key: string, env: Env): string =>
  ctxHome(env, folder, `${sha256Hex(key).slice(0, 16)}.json`);

/** @returns undefined if the file is missing or corrupt */
export const readHookState = (file: string): Promise<unknown> =>
  fsp.readFile(file, 'utf8').then(tryParseJson, () => undefined);

export async function writeHookState(file: string, value: object, env: Env): Promise<void> {
  await createPrivateDir(ctxHome(env));
  await fsp.mkdir(path.dirname(file), { recursive: true });
  const tempFile = `${file}.${randomBytes(6).toString('hex')}.tmp`;
  await fsp.writeFile(tempFile, `${JSON.stringify(value)}\n`);
  await replaceFile(tempFile, file);
}

export const hasConversation = async (key: string, env: Env): Promise<boolean> =>
  (await readHookState(getHookStateFile(CONVERSATIONS_DIR, key, env))) !== undefined;

/**
 * Runs `updateState` on a conversation's state, then saves the state. The state is locked, because agents run the hooks
 * for an event concurrently. If the state can't be locked or saved, `updateState` still runs.
 * @param schema must accept an empty object, which is the initial state
 */
export async function updateConversation<State extends object, Result>(
  { key, schema }: { readonly key: string; readonly schema: z.ZodType<State> },
  env: Env,
  warn: (error: unknown) => void,
  updateState: (state: State) => Result | Promise<Result>,
): Promise<{ readonly result: Result; readonly isSaved: boolean }> {
  const file = getHookStateFile(CONVERSATIONS_DIR, key, env);
  const lock = await createPrivateDir(ctxHome(env))
    .then(() => acquireLock(`${file}.lock`, { timeoutMs: LOCK_TIMEOUT_MS }))
    .catch(warn);
  try {
    const state = schema.safeParse(await readHookState(file)).data ?? schema.parse({});
    const result = await updateState(state);
    const isSaved = await writeHookState(file, state, env).then(() => true, warn);
    return { result, isSaved: isSaved === true };
  } finally {
    await lock?.release();
  }
}

export async function removeOldConversations(env: Env): Promise<void> {
  const folder = ctxHome(env, CONVERSATIONS_DIR);
  for (const name of await fsp.readdir(folder)) {
    const file = path.join(folder, name);
    const stats = await fsp.stat(file).catch(() => undefined);
    if (stats !== undefined && Date.now() - stats.mtimeMs > RETENTION_MS) await fsp.rm(file, { force: true });
  }
}
