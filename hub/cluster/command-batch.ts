/**
 * Encodes the payload of a Raft entry. The payload starts with versioned JSON with a batch of commands and the
 * leader's timestamp. The content of each published entry follows on its own line, already in log format. Followers use
 * the same encoding to forward commands.
 */

import * as z from 'zod';
import { HubError, toWireCode } from '../../core/base/errors';
import { isTimestamp } from '../../core/model/entry/entry';
import { LF, decodeJsonString } from '../../core/model/protocol/log-line';
import { fromWireError, toWireError, wireErrorSchema } from '../../core/model/protocol/responses';
import { parseWithSchema } from '../../core/model/protocol/schemas';
import {
  type AcceptedEntry,
  type Command,
  COMMAND_VERSION,
  type CommandResult,
  commandSchema,
  resultSchema,
} from '../state/commands';

export interface CommandBatch {
  /** The RFC 3339 timestamp for every log line in the batch. */
  readonly receivedAt: string;
  /** See `HubState.plan`. */
  readonly seed?: string | undefined;
  readonly commands: readonly Command[];
}

const batchSchema = z.object({
  v: z.int().min(1).max(COMMAND_VERSION),
  at: z.string().refine(isTimestamp, 'is not a valid time'),
  seed: z.string().optional(),
  commands: z.array(commandSchema),
});

const LINE_FEED = Uint8Array.of(LF);

export function encodeBatch({ receivedAt, seed, commands }: CommandBatch): Uint8Array {
  const contents: Uint8Array[] = [];
  const extractContent = (entry: AcceptedEntry): object => {
    contents.push(LINE_FEED, entry.content);
    return { ...entry, content: undefined };
  };
  const strippedCommands = commands.map((command) =>
    command.kind === 'publish' ? { ...command, entries: command.entries.map(extractContent) } : command,
  );
  return Buffer.concat([
    Buffer.from(JSON.stringify({ v: COMMAND_VERSION, at: receivedAt, seed, commands: strippedCommands })),
    ...contents,
  ]);
}

export function parseBatchJson(data: Uint8Array, description: string): unknown {
  try {
    return JSON.parse(Buffer.from(data).toString('utf8'));
  } catch (error) {
    throw new HubError('bad_data', `${description} is not valid JSON.`, { cause: error });
  }
}

/** @throws HubError `unsupported_version` if a newer node wrote the batch, or `bad_data` if it is malformed */
export function decodeBatch(data: Uint8Array): CommandBatch {
  let lineEnd = data.indexOf(LF);
  const value = parseBatchJson(lineEnd === -1 ? data : data.subarray(0, lineEnd), 'A Raft entry');
  const versionResult = z.object({ v: z.number() }).safeParse(value);
  if (versionResult.success && versionResult.data.v > COMMAND_VERSION) {
    throw new HubError(
      'unsupported_version',
      'The cluster uses commands from a newer version of ctx. Upgrade this node.',
    );
  }

  const batch = parseWithSchema(batchSchema, value, 'bad_data', 'A Raft entry contains no commands');
  const readNextContent = (entryId: string): Uint8Array => {
    const start = lineEnd + 1;
    lineEnd = data.indexOf(LF, start);
    const content = data.subarray(start, lineEnd === -1 ? undefined : lineEnd);
    if (start > 0 && decodeJsonString(content) !== undefined) return content;
    throw new HubError('bad_data', `A Raft entry is missing the content of ${entryId}.`);
  };

  const commands = batch.commands.map((command) =>
    command.kind === 'publish'
      ? { ...command, entries: command.entries.map((entry) => ({ ...entry, content: readNextContent(entry.id) })) }
      : command,
  );
  return { receivedAt: batch.at, seed: batch.seed, commands: commands as readonly Command[] };
}

export type ForwardedResult = CommandResult | HubError;

function withWireError(result: object): object {
  if (!('error' in result && result.error instanceof HubError)) return result;
  return { ...result, error: toWireError(result.error, toWireCode(result.error.code)) };
}

export function encodeResult(result: ForwardedResult): unknown {
  if (result instanceof HubError) return withWireError({ kind: 'failed', error: result });
  if (result.kind !== 'published') return withWireError(result);
  return { kind: 'published', entries: result.entries.map(withWireError) };
}

const forwardedSchema = resultSchema.or(
  z.object({ kind: z.literal('failed'), error: wireErrorSchema.transform(fromWireError) }),
);

export function decodeResult(value: unknown): ForwardedResult {
  const { data: result } = forwardedSchema.safeParse(value);
  if (result === undefined) {
    throw new HubError('invalid', 'A peer sent an invalid response.', { outcome: 'unknown' });
  }
  return result.kind === 'failed' ? result.error : result;
}
