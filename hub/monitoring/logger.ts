/** Hub logging. Lines are written synchronously, so that the last messages before a crash aren't lost. */
import fs from 'node:fs';
import { type DestinationStream, type Logger, pino } from 'pino';
import { NO_FOLLOW, NO_WAIT, PRIVATE_FILE_MODE } from '../../core/machine/files/platform';

/** Called with a write error, or with `undefined` once writing has recovered. */
export type WriteErrorHandler = (error: Error | undefined) => void;

/** Creates a logger. @param failed called when a write fails. A full disk or closed pipe must not stop the hub. */
export function createLogger(destination: string | number, failed: WriteErrorHandler): Logger {
  const stream: DestinationStream =
    typeof destination === 'number'
      ? pino.destination({ dest: destination, sync: true }).on('error', failed)
      : new RotatingFile(destination, failed);
  return pino({ base: { pid: process.pid }, timestamp: pino.stdTimeFunctions.isoTime }, stream);
}

export const LOG_FILES = 10;
const FILE_BYTES = 10 * 1024 * 1024;
/** The maximum amount of text buffered while the disk is full. Further lines are dropped. */
const MAX_WAITING = 1024 * 1024;
const RETRY_MS = 1_000;

const { O_WRONLY, O_APPEND, O_CREAT } = fs.constants;
const FLAGS = O_WRONLY | O_APPEND | O_CREAT | NO_FOLLOW | NO_WAIT;

/** A size-limited log file. On rotation, the file becomes `<name>.1`, `<name>.1` becomes `<name>.2`, and so on. */
export class RotatingFile {
  private fd: number | undefined;
  private size = 0;
  /** The number of bytes written since the last rotation attempt. */
  private bytes = 0;
  /** Lines buffered because the disk is full. */
  private waiting = '';
  private retry: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(
    private readonly file: string,
    private readonly failed: WriteErrorHandler,
  ) {}

  write(line: string): void {
    const isFull = this.waiting !== '' && this.waiting.length + line.length > MAX_WAITING;
    if (this.isClosed || isFull) return;
    this.waiting += line;
    this.flush();
  }

  close(): void {
    if (this.waiting !== '') this.flush();
    clearTimeout(this.retry);
    this.isClosed = true;
    if (this.fd !== undefined) fs.closeSync(this.fd);
  }

  private flush(): void {
    const wasFailing = this.retry !== undefined;
    clearTimeout(this.retry);
    this.retry = undefined;
    try {
      const lines = Buffer.from(this.waiting);
      let fd = this.fd ?? this.open();
      if (this.bytes + lines.length > FILE_BYTES) fd = this.rotate(fd);
      fs.writeFileSync(fd, lines);
      this.size += lines.length;
      this.bytes += lines.length;
      this.waiting = '';
      if (wasFailing) this.failed(undefined);
    } catch (error) {
      this.removeRest();
      this.retry = setTimeout(() => this.flush(), RETRY_MS).unref();
      this.failed(error as Error);
    }
  }

  /** Truncates the partial output of a failed write, because the whole write will be retried. */
  private removeRest(): void {
    try {
      if (this.fd !== undefined) fs.ftruncateSync(this.fd, this.size);
    } catch {
      // The original write error is reported instead.
    }
  }

  private open(): number {
    this.fd = fs.openSync(this.file, FLAGS, PRIVATE_FILE_MODE);
    this.size = this.bytes = fs.fstatSync(this.fd).size;
    return this.fd;
  }

  private rotate(full: number): number {
    this.fd = undefined;
    // Windows cannot rename an open file.
    fs.closeSync(full);
    try {
      for (let at = LOG_FILES - 1; at > 0; at--) {
        if (fs.existsSync(this.nameAt(at - 1))) fs.renameSync(this.nameAt(at - 1), this.nameAt(at));
      }
    } catch (error) {
      this.failed(error as Error);
    }
    const fd = this.open();
    // If rotation failed, don't try again until the file has grown by the size limit once more.
    this.bytes = 0;
    return fd;
  }

  private nameAt(age: number): string {
    return age === 0 ? this.file : `${this.file}.${age}`;
  }
}

const REPEAT_INTERVAL_MS = 60_000;
/**
 * The maximum number of addresses whose rejections are tracked separately each minute. Additional addresses share one
 * count.
 */
const MAX_KEPT = 64;
const OTHERS = 'other addresses';

/** A rejection report. `times` is the number of rejections it covers, and `facts` describes the latest one. */
type Rejection = Readonly<{ from: string; why: string; times: number; facts: Readonly<Record<string, string>> }>;

/**
 * Throttles the logging of rejections, because clients may retry rapidly. The first rejection is logged immediately,
 * and later ones are summarized once a minute.
 */
export class RejectionLog {
  /** The tracked rejections, each with its count since the last report. */
  private readonly kept = new Map<string, Rejection>();
  private readonly timer = setInterval(() => this.logRepeats(), REPEAT_INTERVAL_MS).unref();

  constructor(private readonly report: (rejection: Rejection) => void) {}

  record(address: string, why: string, info: Rejection['facts'] = {}): void {
    const isKept = this.kept.size < MAX_KEPT || this.kept.has(`${address} ${why}`);
    const from = isKept ? address : OTHERS;
    const before = this.kept.get(`${from} ${why}`);
    if (before === undefined) this.report({ from, why, times: 1, facts: info });
    this.kept.set(`${from} ${why}`, { from, why, times: before === undefined ? 0 : before.times + 1, facts: info });
  }

  close(): void {
    clearInterval(this.timer);
    this.logRepeats();
  }

  private logRepeats(): void {
    for (const [key, refusal] of this.kept) {
      if (refusal.times === 0) this.kept.delete(key);
      else {
        this.report(refusal);
        this.kept.set(key, { ...refusal, times: 0 });
      }
    }
  }
}
