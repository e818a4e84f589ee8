/**
 * Serves the web UI's Rules page. The first query scans the log, and later queries read only the new lines. An adoption
 * entry reports which rules a project follows. Only the current ones stay in memory with their text.
 */

import { SerialQueue } from '../../core/base/serial-queue';
import { isAdoptionEntry } from '../../core/model/entry/adoption-id';
import type { EntryType, StoredEntry } from '../../core/model/entry/entry';
import { isRuleVersion } from '../../core/model/entry/rule-id';
import type { AdoptionQuery, AdoptionReport } from '../../core/model/protocol/adoption-api';
import type { Cursor } from '../../core/model/protocol/log-line';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';
import { isValidEntry } from '../../core/model/sync/validate-incoming';
import { type Adoption, parseAdoptionEntry } from '../../core/rules/adoption/adoption-entry';
import {
  type AdoptionInput,
  type AdoptionVersion,
  buildAdoptionReport,
  selectAdoptionVersions,
} from '../../core/rules/adoption/adoption-report';
import { type LogLine, type LogReader, parseLineTail, parseMark } from '../store/log-reader';

const PAGE_BYTES = 512 * 1024;

const parseLine = ({ bytes }: LogLine): StoredEntry => JSON.parse(Buffer.from(bytes).toString('utf8')) as StoredEntry;

/** The sequence numbers of one project's entries of one type. */
interface EntryGroup {
  readonly origin: string;
  readonly type: EntryType;
  readonly sequences: number[];
}

export class AdoptionIndex {
  private readonly queryQueue = new SerialQueue();
  private cursor: Cursor | undefined;
  private readonly groups = new Map<string, EntryGroup>();
  /** These maps are keyed by sequence number. */
  private readonly ruleVersions = new Map<number, StoredEntry>();
  private readonly adoptionVersions = new Map<number, AdoptionVersion>();
  private adoptions = new Map<number, Adoption | undefined>();
  private cachedReport: { readonly key: string; readonly report: AdoptionReport } | undefined;

  /** @param hiddenSequences the sequence numbers of hidden and redacted entries */
  constructor(
    private readonly log: LogReader,
    private readonly hiddenSequences: ReadonlySet<number>,
  ) {}

  report(query: AdoptionQuery, reader: ReadFilter): Promise<AdoptionReport> {
    return this.queryQueue.run(async () => {
      const selectedVersions = await this.selectVersions(await this.readNewLines());

      // Nothing is awaited from here on, so an entry can't be hidden between this check and the response.
      const isShown = (sequence: number): boolean => !this.hiddenSequences.has(sequence);
      const isVisible = ({ origin, sequence }: AdoptionVersion): boolean =>
        isShown(sequence) && canRead(reader, { origin, type: 'convention' });
      const groups = [...this.groups.values()].filter(
        (group) => canRead(reader, group) && group.sequences.some(isShown),
      );

      const adoptions = [];
      for (const entry of selectedVersions.filter(isVisible)) {
        const adoption = this.adoptions.get(entry.sequence);
        if (adoption !== undefined) adoptions.push({ entry, adoption });
      }

      const input = {
        projects: new Set(groups.map(({ origin }) => origin)),
        ruleVersions: [...this.ruleVersions.values()].filter(isVisible),
        adoptions,
        today: new Date().toISOString().slice(0, 'YYYY-MM-DD'.length),
      };
      return this.buildReport(input, query);
    });
  }

  /** Reuses the previous report if possible, because an open page asks again after every entry of any kind. */
  private buildReport(input: AdoptionInput, query: AdoptionQuery): AdoptionReport {
    const entries = [...input.ruleVersions, ...input.adoptions.map(({ entry }) => entry)];
    const key = JSON.stringify([query, input.today, [...input.projects], entries.map(({ sequence }) => sequence)]);
    if (this.cachedReport?.key !== key) this.cachedReport = { key, report: buildAdoptionReport(input, query) };
    return this.cachedReport.report;
  }

  /** @returns the newest adoption entries among the new lines, which saves reading them again */
  private async readNewLines(): Promise<readonly StoredEntry[]> {
    const { log } = this;
    if (this.cursor !== undefined && !(await log.hasCursor(this.cursor))) {
      // The log was replaced, for example by a restore, so start over.
      for (const map of [this.groups, this.ruleVersions, this.adoptionVersions, this.adoptions]) map.clear();
      this.cursor = undefined;
      this.cachedReport = undefined;
    }

    const head = log.head();
    let newestAdoptions: StoredEntry[] = [];
    for (let position = this.cursor?.sequence ?? 0; position < head.sequence;) {
      const { lines, lastSequence } = await this.readPage(position);
      const newAdoptions = lines
        .filter(({ sequence }) => sequence <= head.sequence)
        .map((line) => this.indexLine(line))
        .filter((entry) => entry !== undefined);
      if (newAdoptions.length > 0) newestAdoptions = selectAdoptionVersions([...newestAdoptions, ...newAdoptions]);
      position = lastSequence > position ? lastSequence : head.sequence;
    }
    this.cursor = head;
    return newestAdoptions;
  }

  /** Reads a page, skipping any corrupt part of the log. */
  private async readPage(
    position: number,
  ): Promise<{ readonly lines: readonly LogLine[]; readonly lastSequence: number }> {
    try {
      const lines = await this.log.readAfter(position, PAGE_BYTES);
      return { lines, lastSequence: lines.at(-1)?.sequence ?? position };
    } catch (error) {
      const intactPart = await this.log.readCorrupt?.(position);
      if (intactPart === undefined) throw error;
      return intactPart;
    }
  }

  /** @returns the entry, if the line is an adoption entry */
  private indexLine(line: LogLine): StoredEntry | undefined {
    const { type, origin, sequence } = line;
    if (type === 'mark') {
      const { kind, sequences = [] } = parseMark(line);
      if (kind === 'redacted') for (const redactedSequence of sequences) this.ruleVersions.delete(redactedSequence);
      return undefined;
    }
    const group = this.groups.get(`${origin}/${type}`) ?? { origin, type, sequences: [] };
    this.groups.set(`${origin}/${type}`, group);
    group.sequences.push(sequence);
    if (type !== 'convention') return undefined;

    const { client, received_at, supersedes } = parseLineTail(line);
    const version = { id: line.id, origin, sequence, client, received_at, ...(supersedes && { supersedes }) };
    const isAdoption = isAdoptionEntry(version);
    const entry = isAdoption || isRuleVersion({ ...version, type }) ? parseLine(line) : undefined;
    if (entry === undefined || !isValidEntry(entry)) return undefined;
    if (isAdoption) this.adoptionVersions.set(sequence, version);
    else this.ruleVersions.set(sequence, entry);
    return isAdoption ? entry : undefined;
  }

  /** Selects the current adoption entries, loads their text, and releases the text of all others. */
  private async selectVersions(newEntries: readonly StoredEntry[]): Promise<readonly AdoptionVersion[]> {
    const contents = new Map(newEntries.map(({ sequence, content }) => [sequence, content]));
    const selectedVersions = selectAdoptionVersions(
      [...this.adoptionVersions.values()].filter(({ sequence }) => !this.hiddenSequences.has(sequence)),
    );
    const adoptions = new Map<number, Adoption | undefined>();
    for (const { sequence } of selectedVersions) {
      if (this.adoptions.has(sequence)) adoptions.set(sequence, this.adoptions.get(sequence));
      else adoptions.set(sequence, parseAdoptionEntry(contents.get(sequence) ?? (await this.readContent(sequence))));
    }
    this.adoptions = adoptions;
    return selectedVersions;
  }

  private async readContent(sequence: number): Promise<string> {
    const [line] = await this.log.readLines([sequence]);
    return line === undefined ? '' : parseLine(line).content;
  }
}
