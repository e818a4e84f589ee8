/** Finds a project's lines in the log. It scans the log on first use, and then only its new lines. */

import { HubError } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { isNoteKind } from '../../core/model/entry/entry';
import { type LogLine, type LogReader, parseMark, readPages, streamLines } from '../store/log-reader';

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

  constructor(private readonly log: Pick<LogReader, 'head' | 'readAfter' | 'readLines'>) {}

  async count(project: string): Promise<LineCounts> {
    await this.scans.run(() => this.scan());
    const { sequences = [], markCount = 0 } = this.projects.get(project) ?? {};
    return { versions: sequences.length, marks: markCount };
  }

  /** Reads the versions that {@link count} has counted. */
  async *listVersions(project: string, { versions }: LineCounts): AsyncGenerator<LogLine> {
    const sequences = this.projects.get(project)?.sequences.slice(0, versions) ?? [];
    let count = 0;
    for await (const line of streamLines(this.log, sequences)) {
      if (line.sequence !== sequences[count]) break;
      count++;
      yield line;
    }
    if (count < sequences.length) throw new HubError('store_failed', `The hub's log lacks line ${sequences[count]}.`);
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
