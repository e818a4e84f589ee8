/** Finds a project's lines in the log. It scans the log on first use, and then only its new lines. */

import { HubError } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { isNoteKind } from '../../core/model/entry/entry';
import { type LogLine, type LogReader, parseMark, readPages } from '../store/log-reader';

const PAGE_BYTES = 64 * 1024;

/** How many lines a project has. Both numbers only grow, so a mirror's pass can compare them to detect changes. */
export interface LineCounts {
  readonly versions: number;
  /** The marks that withhold a version, or show it again. */
  readonly marks: number;
}

export class ProjectLines {
  private readonly projects = new Map<string, { readonly sequences: number[]; markCount: number }>();
  private lastSequence = 0;
  private readonly scans = new SerialQueue();

  constructor(private readonly log: Pick<LogReader, 'head' | 'readAfter'>) {}

  async count(project: string): Promise<LineCounts> {
    await this.scans.run(() => this.scan());
    const { sequences = [], markCount = 0 } = this.projects.get(project) ?? {};
    return { versions: sequences.length, marks: markCount };
  }

  /** Reads the versions that {@link count} has counted. */
  async *listVersions(project: string, { versions }: LineCounts): AsyncGenerator<LogLine> {
    const sequences = this.projects.get(project)?.sequences.slice(0, versions) ?? [];
    let page = new Map<number, LogLine>();
    for (const sequence of sequences) {
      if (!page.has(sequence))
        page = new Map((await this.log.readAfter(sequence - 1, PAGE_BYTES)).map((line) => [line.sequence, line]));
      const line = page.get(sequence);
      if (line === undefined) throw new HubError('store_failed', `The hub's log lacks line ${sequence}.`);
      yield line;
    }
  }

  private async scan(): Promise<void> {
    for await (const lines of readPages(this.log, { afterSequence: this.lastSequence })) {
      for (const line of lines) {
        const mark = line.type === 'mark' ? parseMark(line) : undefined;
        const { origin } = mark ?? line;
        const project = this.projects.get(origin) ?? { sequences: [], markCount: 0 };
        this.projects.set(origin, project);
        if (mark === undefined) project.sequences.push(line.sequence);
        else if (!isNoteKind(mark.kind)) project.markCount++;
        this.lastSequence = line.sequence;
      }
    }
  }
}
