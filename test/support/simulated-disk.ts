/**
 * An in-memory disk with fault injection and the same interface as the real disk. The simulated disk tracks durable,
 * cached and lost bytes separately, and file names become durable only when their folder is synced. Any operation can
 * crash, leave a torn write, run out of space or return an I/O error.
 */

import path from 'node:path/posix';
import type { Disk, DiskFile, FileInfo, OpenMode } from '../../hub/data-dir/disk';

/** How a power failure affects unsynced bytes and file names. `kill` terminates only the process. */
export type Crash = 'kill' | 'lost' | 'torn' | 'nul' | 'kept';
export type Fault = 'eio' | 'enospc' | 'short';

/** Thrown after the simulated process has died. A dead process's operations have no effect. */
export class Dead extends Error {
  override readonly name = 'Dead';
}

const SECTOR = 512;

/** The simulated disk stores POSIX paths, but on Windows the hub builds paths with backslashes and a drive. */
const toPosix = (file: string): string =>
  process.platform === 'win32' ? file.replace(/^[a-z]:/i, '').replaceAll('\\', '/') : file;

export function errno(code: string): Error {
  return Object.assign(new Error(`${code}: simulated`), { code });
}

/** Returns a seeded generator of numbers in [0, 1) (mulberry32). */
export function seeded(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = Math.imul(state ^ (state >>> 15), state | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
  };
}

function resized(bytes: Uint8Array, length: number): Uint8Array {
  const result = new Uint8Array(length);
  result.set(bytes.subarray(0, length));
  return result;
}

type Pending =
  | { readonly kind: 'write'; readonly bytes: Uint8Array; readonly position: number }
  | { readonly kind: 'truncate'; readonly length: number };

/**
 * Applies a change. A write affects only the sectors for which `made` returns true. Other sectors keep their content,
 * or are filled with NUL bytes if they are new.
 */
function applied(bytes: Uint8Array, change: Pending, made: (sector: number) => boolean = () => true): Uint8Array {
  if (change.kind === 'truncate') return resized(bytes, change.length);
  const end = change.position + change.bytes.length;
  const result = resized(bytes, Math.max(bytes.length, end));
  for (let at = change.position; at < end;) {
    const next = Math.min(end, (Math.floor(at / SECTOR) + 1) * SECTOR);
    if (made(Math.floor(at / SECTOR))) {
      result.set(change.bytes.subarray(at - change.position, next - change.position), at);
    }
    at = next;
  }
  return result;
}

/** A file's content: the bytes visible to the process, the durable bytes, and the pending changes. */
class Inode {
  cached: Uint8Array = new Uint8Array(0);
  durable: Uint8Array = new Uint8Array(0);
  private pending: Pending[] = [];

  change(change: Pending): void {
    this.pending.push(change);
    this.cached = applied(this.cached, change);
  }

  /**
   * Makes the pending changes and the file's length durable. Any bytes lost in an earlier failed sync are replaced with
   * NUL bytes.
   */
  sync(): void {
    this.durable = resized(
      this.pending.reduce((bytes, change) => applied(bytes, change), this.durable),
      this.cached.length,
    );
    this.pending = [];
  }

  /** Simulates a failed sync: the pages are marked clean, but their bytes never become durable. */
  losePending(): void {
    this.pending = [];
  }

  cut(crash: Crash, random: () => number): void {
    if (crash === 'kill') return;
    const { pending } = this;
    if (crash === 'kept') this.sync();
    if (crash === 'torn') this.tear(Math.floor(random() * (pending.length + 1)), random);
    if (crash === 'nul') {
      // Every change to the file's length is durable, but only some of the written bytes are.
      for (const change of pending) this.durable = applied(this.durable, change, () => random() < 0.3);
    }
    this.cached = this.durable;
    this.pending = [];
  }

  /** Simulates in-order writeback of the first `whole` changes and part of the next one. */
  private tear(whole: number, random: () => number): void {
    for (const change of this.pending.slice(0, whole)) this.durable = applied(this.durable, change);
    const next = this.pending[whole];
    if (next?.kind !== 'write') return;
    const length = Math.floor(random() * (next.bytes.length + 1));
    const firstLost = Math.floor(random() * (next.bytes.length / SECTOR + 2)) + Math.floor(next.position / SECTOR);
    const part: Pending = { ...next, bytes: next.bytes.subarray(0, length) };
    this.durable = applied(this.durable, part, (sector) => sector < firstLost || random() < 0.3);
  }
}

type Node = Inode | 'folder';
interface NameChange {
  readonly folder: string;
  readonly apply: (names: Map<string, Node>) => void;
}

export interface Plan {
  /** The 0-based index of the operation that triggers the fault. */
  readonly at: number;
  readonly what: Crash | Fault;
}

/** The operations that can fail. A read changes nothing, so its only possible fault is `eio`. */
export type OperationKind =
  | 'open'
  | 'read'
  | 'write'
  | 'sync'
  | 'truncate'
  | 'rename'
  | 'remove'
  | 'mkdir'
  | 'syncFolder';

export class SimulatedDisk implements Disk {
  private names = new Map<string, Node>([['/', 'folder']]);
  private durableNames = new Map<string, Node>(this.names);
  private changes: NameChange[] = [];
  private dead = false;
  private generation = 0;
  /** The kind of each operation performed so far. */
  readonly operations: OperationKind[] = [];
  /** The planned faults that have occurred. */
  readonly happened: Plan[] = [];
  private full = false;

  constructor(
    private plan: Plan | undefined,
    private readonly random: () => number,
  ) {}

  /** Starts a new process with the data that survived the last exit or power failure. */
  restart(plan?: Plan): void {
    this.dead = false;
    this.full = false;
    this.generation++;
    this.plan = plan;
  }

  /** Schedules a fault without restarting the process. */
  failAt(plan: Plan): void {
    this.plan = plan;
  }

  /** Makes the next operation fail, whatever its kind. */
  failNext(what: Fault): void {
    this.plan = { at: this.operations.length, what };
  }

  get isDead(): boolean {
    return this.dead;
  }

  freeSpace(): void {
    this.full = false;
  }

  get isFull(): boolean {
    return this.full;
  }

  /** Simulates a process kill or a power failure. */
  crash(kind: Crash): void {
    this.dead = true;
    if (kind === 'kill') return;
    let kept = 0;
    if (kind === 'kept') kept = this.changes.length;
    if (kind === 'torn') kept = Math.floor(this.random() * (this.changes.length + 1));
    for (const change of this.changes.slice(0, kept)) change.apply(this.durableNames);
    this.changes = [];
    const nodes = new Set([...this.names.values(), ...this.durableNames.values()]);
    for (const node of nodes) if (node instanceof Inode) node.cut(kind, this.random);
    this.names = new Map(this.durableNames);
  }

  /** Returns a file's content as the process sees it. */
  peek(file: string): Uint8Array | undefined {
    const node = this.names.get(toPosix(file));
    return node instanceof Inode ? node.cached : undefined;
  }

  /** Writes durable bytes, as if another program had written them. */
  poke(given: string, bytes: Uint8Array | 'folder'): void {
    const file = toPosix(given);
    if (bytes === 'folder') {
      this.names.set(file, 'folder');
      this.durableNames.set(file, 'folder');
      return;
    }
    const inode = new Inode();
    inode.cached = Uint8Array.from(bytes);
    inode.durable = inode.cached;
    this.names.set(file, inode);
    this.durableNames.set(file, inode);
  }

  get files(): readonly string[] {
    return [...this.names].filter(([, node]) => node instanceof Inode).map(([name]) => name);
  }

  /**
   * Counts an operation and triggers the planned fault.
   * @returns the fault that the caller must simulate
   */
  private step(kind: OperationKind): Fault | undefined {
    if (this.dead) throw new Dead();
    const { plan } = this;
    const here = plan?.at === this.operations.length;
    this.operations.push(kind);
    if (this.full && needsSpace(kind)) throw errno('ENOSPC');
    if (!here) return undefined;
    const { what } = plan;
    if (what === 'eio' || what === 'enospc' || what === 'short') return this.faulty(kind, what, plan);
    // How much work gets done before the crash depends on the kind of operation.
    this.happened.push(plan);
    this.dying = what;
    return undefined;
  }

  private faulty(kind: OperationKind, what: Fault, plan: Plan): Fault | undefined {
    if (what === 'short' && kind !== 'write') return undefined;
    if (what === 'enospc' && !needsSpace(kind)) return undefined;
    this.happened.push(plan);
    if (what === 'enospc') this.full = true;
    if (what === 'enospc' && kind !== 'write') throw errno('ENOSPC');
    if (what === 'eio' && kind !== 'sync') throw errno('EIO');
    return what;
  }

  private dying: Crash | undefined;

  /** Crashes now if a crash is scheduled. Called once the operation's effect is in the cache. */
  private settle(): void {
    if (this.dying === undefined) return;
    const kind = this.dying;
    this.dying = undefined;
    this.crash(kind);
    throw new Dead();
  }

  private change(folder: string, apply: (names: Map<string, Node>) => void): void {
    apply(this.names);
    this.changes.push({ folder, apply });
  }

  open = async (given: string, mode: OpenMode): Promise<DiskFile> => {
    const file = toPosix(given);
    await Promise.resolve();
    let node = this.names.get(file);
    if (mode === 'create') {
      this.step('open');
      if (node !== undefined) throw errno('EEXIST');
      const inode = new Inode();
      node = inode;
      this.change(path.dirname(file), (names) => names.set(file, inode));
      this.settle();
    } else {
      if (this.dead) throw new Dead();
    }
    if (node === undefined) throw errno('ENOENT');
    if (node === 'folder') throw errno('EISDIR');
    return this.handle(node);
  };

  private handle(inode: Inode): DiskFile {
    const { generation } = this;
    const alive = (): void => {
      if (generation !== this.generation) throw new Dead();
    };
    return {
      read: async (into, position) => {
        await Promise.resolve();
        alive();
        if (this.dead) throw new Dead();
        const bytes = inode.cached.subarray(position, position + into.length);
        into.set(bytes);
        return bytes.length;
      },
      write: async (bytes, position) => {
        await Promise.resolve();
        alive();
        const fault = this.step('write');
        const done = fault === undefined ? bytes.length : Math.floor(bytes.length / 2);
        if (fault === 'enospc' && done === 0) throw errno('ENOSPC');
        inode.change({ kind: 'write', bytes: Uint8Array.from(bytes.subarray(0, done)), position });
        this.settle();
        return done;
      },
      sync: async () => {
        await Promise.resolve();
        alive();
        const fault = this.step('sync');
        if (fault === 'eio') {
          inode.losePending();
          throw errno('EIO');
        }
        // Crashing during a sync has the same effect as crashing just before it: none, some or all of the bytes are
        // durable.
        if (this.dying === undefined) inode.sync();
        this.settle();
      },
      truncate: async (length) => {
        await Promise.resolve();
        alive();
        this.step('truncate');
        inode.change({ kind: 'truncate', length });
        this.settle();
      },
      size: async () => {
        await Promise.resolve();
        alive();
        return inode.cached.length;
      },
      sizeAt: async (path) => {
        await Promise.resolve();
        alive();
        return this.names.get(toPosix(path)) === inode ? inode.cached.length : undefined;
      },
      close: () => Promise.resolve(),
    };
  }

  stat = async (file: string): Promise<FileInfo | undefined> => {
    await Promise.resolve();
    if (this.dead) throw new Dead();
    const node = this.names.get(toPosix(file));
    if (node === undefined) return undefined;
    const uid = process.getuid?.() ?? 0;
    return node === 'folder'
      ? { kind: 'folder', size: 0, mode: 0o700, uid }
      : { kind: 'file', size: node.cached.length, mode: 0o600, uid };
  };

  list = async (folder: string): Promise<readonly string[]> => {
    await Promise.resolve();
    if (this.dead) throw new Dead();
    return [...this.names.keys()]
      .filter((name) => name !== '/' && path.dirname(name) === toPosix(folder))
      .map((name) => path.basename(name));
  };

  makeFolder = async (given: string): Promise<void> => {
    const folder = toPosix(given);
    await Promise.resolve();
    this.step('mkdir');
    if (this.names.has(folder)) throw errno('EEXIST');
    this.change(path.dirname(folder), (names) => names.set(folder, 'folder'));
    this.settle();
  };

  rename = async (source: string, target: string): Promise<void> => {
    const from = toPosix(source);
    const to = toPosix(target);
    await Promise.resolve();
    this.step('rename');
    const node = this.names.get(from);
    if (node === undefined) throw errno('ENOENT');
    this.change(path.dirname(to), (names) => {
      // When a folder is moved, its contents move too.
      for (const [name, inode] of [...names]) {
        if (name !== from && !name.startsWith(`${from}/`)) continue;
        names.delete(name);
        names.set(to + name.slice(from.length), inode);
      }
      names.set(to, node);
    });
    this.settle();
  };

  remove = async (given: string): Promise<void> => {
    const file = toPosix(given);
    await Promise.resolve();
    if (!this.names.has(file)) {
      if (this.dead) throw new Dead();
      throw errno('ENOENT');
    }
    this.step('remove');
    this.change(path.dirname(file), (names) => names.delete(file));
    this.settle();
  };

  syncFolder = async (folder: string): Promise<void> => {
    await Promise.resolve();
    const fault = this.step('syncFolder');
    if (fault !== undefined) throw errno('EIO');
    const mine = (change: NameChange): boolean => change.folder === toPosix(folder);
    if (this.dying === undefined) {
      for (const change of this.changes.filter(mine)) change.apply(this.durableNames);
      this.changes = this.changes.filter((change) => !mine(change));
    }
    this.settle();
  };
}

function needsSpace(kind: OperationKind): boolean {
  return kind === 'open' || kind === 'write' || kind === 'rename' || kind === 'mkdir';
}
