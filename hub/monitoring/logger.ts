/** Hub logging. Lines are written synchronously, so that the last messages before a crash aren't lost. */

import fs from 'node:fs';
import { type DestinationStream, type Logger, pino } from 'pino';
import { NO_FOLLOW, NO_WAIT, PRIVATE_FILE_MODE } from '../../core/machine/files/platform';

/** Called with a write error, or with `undefined` once writing has recovered. */
export type WriteErrorHandler = (error: Error | undefined) => void;

/**
 * Creates a logger.
 * @param onWriteError called when a write fails. A full disk or closed pipe must not stop the hub.
 */
export function createLogger(destination: string | number, onWriteError: WriteErrorHandler): Logger {
  const stream: DestinationStream =
    typeof destination === 'number'
      ? pino.destination({ dest: destination, sync: true }).on('error', onWriteError)
      : new RotatingFile(destination, onWriteError);
  return pino({ base: { pid: process.pid }, timestamp: pino.stdTimeFunctions.isoTime }, stream);
}

export const LOG_FILES = 10;
const MAX_FILE_BYTES = 10 * 1024 * 1024;
/** The maximum amount of text buffered while the disk is full. Further lines are dropped. */
const MAX_PENDING_CHARS = 1024 * 1024;
const RETRY_MS = 1_000;

const { O_WRONLY, O_APPEND, O_CREAT } = fs.constants;
const OPEN_FLAGS = O_WRONLY | O_APPEND | O_CREAT | NO_FOLLOW | NO_WAIT;

/** A size-limited log file. On rotation, the file becomes `<name>.1`, `<name>.1` becomes `<name>.2`, and so on. */
export class RotatingFile {
  private fd: number | undefined;
  private fileBytes = 0;
  /** The number of bytes written since the last rotation attempt. */
  private bytesSinceRotation = 0;
  /** Lines buffered because the disk is full. */
  private pendingText = '';
  private retryTimer: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(
    private readonly file: string,
    private readonly onWriteError: WriteErrorHandler,
  ) {}

  write(line: string): void {
    const isFull = this.pendingText !== '' && this.pendingText.length + line.length > MAX_PENDING_CHARS;
    if (this.isClosed || isFull) return;
    this.pendingText += line;
    this.flush();
  }

  close(): void {
    if (this.pendingText !== '') this.flush();
    clearTimeout(this.retryTimer);
    this.isClosed = true;
    if (this.fd !== undefined) fs.closeSync(this.fd);
  }

  private flush(): void {
    const wasFailing = this.retryTimer !== undefined;
    clearTimeout(this.retryTimer);
    this.retryTimer = undefined;
    try {
      const bytes = Buffer.from(this.pendingText);
      let fd = this.fd ?? this.open();
      if (this.bytesSinceRotation + bytes.length > MAX_FILE_BYTES) fd = this.rotate(fd);
      fs.writeFileSync(fd, bytes);
      this.fileBytes += bytes.length;
      this.bytesSinceRotation += bytes.length;
      this.pendingText = '';
      if (wasFailing) this.onWriteError(undefined);
    } catch (error) {
      this.truncatePartialWrite();
      this.retryTimer = setTimeout(() => this.flush(), RETRY_MS).unref();
      this.onWriteError(error as Error);
    }
  }

  /** Truncates the partial output of a failed write, because the whole write will be retried. */
  private truncatePartialWrite(): void {
    try {
      if (this.fd !== undefined) fs.ftruncateSync(this.fd, this.fileBytes);
    } catch {
      // The original write error is reported instead.
    }
  }

  private open(): number {
    this.fd = fs.openSync(this.file, OPEN_FLAGS, PRIVATE_FILE_MODE);
    this.fileBytes = fs.fstatSync(this.fd).size;
    this.bytesSinceRotation = this.fileBytes;
    return this.fd;
  }

  private rotate(oldFd: number): number {
    this.fd = undefined;
    // Windows cannot rename an open file.
    fs.closeSync(oldFd);
    try {
      for (let rotationIndex = LOG_FILES - 1; rotationIndex > 0; rotationIndex--) {
        if (fs.existsSync(this.getRotatedPath(rotationIndex - 1)))
          fs.renameSync(this.getRotatedPath(rotationIndex - 1), this.getRotatedPath(rotationIndex));
      }
    } catch (error) {
      this.onWriteError(error as Error);
    }
    const fd = this.open();
    // If rotation failed, don't try again until the file has grown by the size limit once more.
    this.bytesSinceRotation = 0;
    return fd;
  }

  private getRotatedPath(rotationIndex: number): string {
    return rotationIndex === 0 ? this.file : `${this.file}.${rotationIndex}`;
  }
}

const REPEAT_INTERVAL_MS = 60_000;
/**
 * The maximum number of addresses whose rejections are tracked separately each minute. Additional addresses share one
 * count.
 */
const MAX_TRACKED_ADDRESSES = 64;
const OTHER_ADDRESSES = 'other addresses';

/** A rejection report. `count` is the number of rejections it covers, and `details` describes the latest one. */
type Rejection = Readonly<{ from: string; reason: string; count: number; details: Readonly<Record<string, string>> }>;

/**
 * Throttles the logging of rejections, because clients may retry rapidly. The first rejection is logged immediately,
 * and later ones are summarized once a minute.
 */
export class RejectionLog {
  /** The tracked rejections, each with its count since the last report. */
  private readonly rejections = new Map<string, Rejection>();
  private readonly timer = setInterval(() => this.logRepeats(), REPEAT_INTERVAL_MS).unref();

  constructor(private readonly report: (rejection: Rejection) => void) {}

  record(address: string, reason: string, details: Rejection['details'] = {}): void {
    const isTracked = this.rejections.size < MAX_TRACKED_ADDRESSES || this.rejections.has(`${address} ${reason}`);
    const from = isTracked ? address : OTHER_ADDRESSES;
    const previousRejection = this.rejections.get(`${from} ${reason}`);
    if (previousRejection === undefined) this.report({ from, reason, count: 1, details });
    this.rejections.set(`${from} ${reason}`, {
      from,
      reason,
      count: previousRejection === undefined ? 0 : previousRejection.count + 1,
      details,
    });
  }

  close(): void {
    clearInterval(this.timer);
    this.logRepeats();
  }

  private logRepeats(): void {
    for (const [key, rejection] of this.rejections) {
      if (rejection.count === 0) this.rejections.delete(key);
      else {
        this.report(rejection);
        this.rejections.set(key, { ...rejection, count: 0 });
      }
    }
  }
}
