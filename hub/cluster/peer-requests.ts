/** Handles non-Raft requests between nodes, and validates entries received from the leader. */

import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { HubError, getErrorMessage } from '../../core/base/errors';
import { checkPublishedEntry, type PublishedEntry } from '../../core/model/entry/entry';
import { MAX_CONVERSATIONS } from '../../core/model/entry/positions';
import { type Cursor, isRedactedLine } from '../../core/model/protocol/log-line';
import { parseWithSchema, positionsSchema } from '../../core/model/protocol/schemas';
import type { LogLine } from '../state/hub-state';
import { ChainChecker } from '../store/integrity/hash-chain';
import { StoredLine } from '../store/log-reader';
import type { UserPositions } from '../store/position-table';
import type { Store } from '../store/store';
import { adminRequestSchema, type ClusterAdmin } from './cluster-admin';
import { decodeBatch } from './command-batch';
import type { MemberDirectory } from './member-directory';
import type { MemberInfo } from './member-status';
import type { PeerResponse } from './peers/peer-server';
import type { RaftEngine } from './raft-engine';
import type { RaftEntry, Message } from './raft/message';
import { decodeSnapshot, decodeMember, type StateMachine, type StateMachineDeps } from './state-machine';

const FETCH_RETRY_MS = 200;
/** The number of failed attempts to fetch log lines between one warning and the next. */
const ROUNDS_PER_WARNING = 25;
/**
 * The approximate size of each range of log lines fetched from a peer. Even at 2 Mbit/s, a range arrives before the
 * connection times out.
 */
const RANGE_BYTES = 512 * 1024;

/**
 * Rejects entries that this node can't apply. If such entries reached the Raft log, they would crash the node on every
 * start.
 */
export class IncomingEntryCheck {
  private lastRejection: { readonly senderId: number; readonly reason: string } | undefined;

  constructor(
    private readonly machine: Pick<StateMachine, 'clusterState' | 'cacheBatch'>,
    private readonly warn: (message: string) => void,
  ) {}

  findError(leader: number): string | undefined {
    return this.lastRejection?.senderId === leader ? this.lastRejection.reason : undefined;
  }

  /** @returns false if the message must be ignored. The reason is logged once. */
  accepts(message: Message, senderId: number): boolean {
    if (message.kind !== 'append' && message.kind !== 'snapshot') return true;
    try {
      if (message.kind === 'snapshot') decodeSnapshot(message.snapshot.data);
      else for (const entry of message.entries) this.checkEntry(entry);
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      const reason = `Rejected a message from node ${senderId}: ${error.message}`;
      if (reason !== this.lastRejection?.reason) this.warn(reason);
      this.lastRejection = { senderId, reason };
      return false;
    }
    if (message.kind === 'snapshot' || message.entries.length > 0) this.lastRejection = undefined;
    return true;
  }

  private checkEntry(entry: RaftEntry): void {
    const { index } = entry;
    try {
      if (entry.kind === 'configuration') decodeMember(entry.change);
      if (entry.kind !== 'data') return;
      const batch = decodeBatch(entry.data);
      // Don't cache duplicates of entries that are already applied.
      if (index > this.machine.clusterState.index) this.machine.cacheBatch(index, entry.data, batch);
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      throw new HubError(error.code, `Raft entry ${index}: ${error.message}`, { cause: error });
    }
  }
}

const positionsPageSchema = z.array(z.object({ name: z.string(), positions: positionsSchema() }));

/** Creates the functions that fetch what a snapshot leaves out. */
export function createSnapshotFetchers(
  directory: MemberDirectory,
  warn: (message: string) => void,
  closeSignal: AbortSignal,
): Pick<StateMachineDeps, 'fetchLines' | 'fetchPositions'> {
  /** Tries the leader first, and then each of the other peers, until one has a valid response. */
  async function fetchFromAny<T>(subject: string, fetchFrom: (node: number) => Promise<T | undefined>): Promise<T> {
    for (let round = 0; !closeSignal.aborted; round++) {
      for (const { id } of directory.listLineSources()) {
        try {
          const result = await fetchFrom(id);
          if (result !== undefined) return result;
        } catch (error) {
          if (!(error instanceof HubError)) throw error;
          if (round % ROUNDS_PER_WARNING === 0) warn(`Could not fetch ${subject} from node ${id}: ${error.message}`);
        }
      }
      await delay(FETCH_RETRY_MS);
    }
    throw new HubError('going_away', 'The node is stopping.');
  }

  return {
    fetchLines: (afterCursor, lastSequence) =>
      fetchFromAny(`entries after ${afterCursor.sequence}`, async (node) => {
        const { parts } = await directory.request(node, 'lines', { after: afterCursor.sequence, last: lastSequence });
        return parts.length === 0 ? undefined : verifyLines(parts, afterCursor);
      }),
    fetchPositions: (afterName) =>
      fetchFromAny("users' positions", async (node) => {
        const { head } = await directory.request(node, 'positions', { after: afterName });
        return parseWithSchema(positionsPageSchema, head, 'bad_data', 'A peer sent invalid positions');
      }),
  };
}

function listPositionsAfter({ positions }: Store, afterName: string): UserPositions[] {
  const page: UserPositions[] = [];
  let count = 0;
  for (const name of positions.names.filter((other) => other > afterName).sort()) {
    page.push({ name, positions: positions.of(name).list() });
    count += positions.of(name).size;
    if (count >= MAX_CONVERSATIONS) break;
  }
  return page;
}

/**
 * Runs the startup validation on each line, and checks that the line extends the hash chain.
 * @throws HubError `bad_data`
 */
function verifyLines(rawLines: readonly Uint8Array[], afterCursor: Cursor): readonly LogLine[] {
  let previousCursor: Cursor = afterCursor;
  return rawLines.map((bytes) => {
    const line = new StoredLine(bytes);
    const createInvalidLineError = (reason: string): HubError =>
      new HubError(
        'bad_data',
        `A peer sent an invalid log line at sequence ${previousCursor.sequence + 1}: ${reason}.`,
      );

    // Allow gaps, because sequence numbers lost in a repair are never reused.
    const previousSequence = Math.max(previousCursor.sequence, line.sequence - 1);
    const verdict = new ChainChecker({ sequence: previousSequence, digest: previousCursor.digest }, []).check(
      bytes,
      0,
      bytes.length,
    );
    if (typeof verdict === 'string') throw createInvalidLineError(verdict);

    try {
      if (line.type !== 'mark' && !isRedactedLine(bytes, verdict))
        checkPublishedEntry(JSON.parse(Buffer.from(bytes).toString('utf8')) as PublishedEntry);
    } catch (error) {
      throw createInvalidLineError(getErrorMessage(error));
    }

    previousCursor = line;
    return line;
  });
}

const linesSchema = z.object({ after: z.int().min(0), last: z.int().min(0) });

const INVALID_REQUEST = 'A peer sent an invalid request';

export interface PeerRequestDeps {
  readonly store: Store;
  readonly engine: RaftEngine;
  readonly admin: ClusterAdmin;
  readonly getInfo: () => Promise<MemberInfo>;
}

export async function handlePeerRequest(
  deps: PeerRequestDeps,
  name: string,
  body: unknown,
  [encodedBatch = new Uint8Array(0)]: readonly Uint8Array[],
): Promise<PeerResponse> {
  if (name === 'info') return { body: await deps.getInfo() };
  if (name === 'propose') return deps.engine.proposeForwarded(encodedBatch);
  if (name === 'admin') {
    return { body: await deps.admin.run(parseWithSchema(adminRequestSchema, body, 'invalid', INVALID_REQUEST)) };
  }
  if (name === 'positions') {
    const { after } = parseWithSchema(z.object({ after: z.string() }), body, 'invalid', INVALID_REQUEST);
    return { body: listPositionsAfter(deps.store, after) };
  }
  if (name !== 'lines') throw new HubError('unsupported_version', `This node does not support the request "${name}".`);
  const { after: afterSequence, last: lastSequence } = parseWithSchema(linesSchema, body, 'invalid', INVALID_REQUEST);
  const lines = await deps.store.readAfter(afterSequence, RANGE_BYTES);
  return { body: {}, parts: lines.filter(({ sequence }) => sequence <= lastSequence).map(({ bytes }) => bytes) };
}
