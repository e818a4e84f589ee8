/** Finds the lines of a text that were taken from readers, and that no readable version has. No I/O. */
import { lazy } from '../../../core/base/lazy';
import { listComparableLines, listErasedLines, reduceLine } from '../../erasure/comparable-lines';
import { ErasedHashes } from '../../erasure/erased-hashes';
import type { HashGroup } from '../../state/erased-lines';
import type { LoggedVersion } from './tip';

export class WithheldLines {
  private readonly hashes: ErasedHashes;
  /** A hidden version is still in the log, so it needs no hashes. */
  private readonly getHiddenLines = lazy(
    () => new Set(this.versions.flatMap(({ hiddenContent }) => (hiddenContent ? listErasedLines(hiddenContent) : []))),
  );

  private readonly readableLines = new Set<string>();
  private readCount = 0;

  constructor(
    private readonly versions: readonly LoggedVersion[],
    private readonly groups: readonly HashGroup[],
  ) {
    this.hashes = new ErasedHashes(groups);
  }

  find(content: string, isRule = false): readonly string[] {
    const hiddenLines = this.getHiddenLines();
    if (this.groups.length === 0 && hiddenLines.size === 0) return [];
    return listComparableLines(content).filter(
      (line) => (hiddenLines.has(line) || this.hashes.has(`line ${line}`, isRule)) && !this.isReadable(line),
    );
  }

  /** Reads only as many versions as it takes, since most matches are a template's lines. */
  private isReadable(line: string): boolean {
    while (!this.readableLines.has(line) && this.readCount < this.versions.length) {
      const { content = '' } = this.versions[this.readCount++] ?? {};
      for (const other of listComparableLines(content)) this.readableLines.add(other);
    }
    return this.readableLines.has(line);
  }
}

/** Says where a file has the first of these lines, without repeating it. */
export function describeWithheldLines(lines: readonly string[], fileText: string): string {
  const index = fileText.split('\n').findIndex((line) => reduceLine(line) === lines[0]);
  const others = lines.length > 1 ? ` and ${lines.length - 1} more were` : ' was';
  return `${index === -1 ? 'One of its lines' : `Line ${index + 1}`}${others} retracted, redacted or hidden.`;
}
