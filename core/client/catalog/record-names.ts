/** Tells whether a record's name, such as `shop/ADR-41`, opens that record when it is typed. */

import { onHubError } from '../../base/errors';
import { selectRecordChains } from '../../machine/cache-db/record-queries';
import { lookUpEntries } from '../../machine/lookup/find-entry';
import { parseRecordContent } from '../../model/fields/record-content';
import { isDraft } from '../../model/lifecycle/lifecycle';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { describeRecord, getEntryNumber } from '../../reading/view/entry-view';
import type { CatalogSource } from './catalog-source';
import { toEntrySource } from './lookup-source';

interface NamedRecord {
  readonly project: string;
  readonly label: string;
  /** A checkout's file and the hub's version of it have the same number, but may have different IDs. */
  readonly numberOrId: number | string;
}

interface LabeledRecord {
  readonly label: string;
  /** The numbers and IDs that are known to be this record's. */
  readonly keys: readonly (number | string | undefined)[];
  /** A lookup prefers a file, and then a record that is in effect on the hub. */
  readonly place: 'file' | 'hub' | 'other';
}

/** The keys of the record that each label opens. A label that is known to be ambiguous has none. */
type KnownLabels = ReadonlyMap<string, LabeledRecord['keys']>;

/** Ignores that a lookup prefers the records near the current folder, so that a name is the same in every folder. */
function isAmbiguous(namesakes: readonly LabeledRecord[]): boolean {
  const preferredPlace = namesakes.some(({ place }) => place === 'file') ? 'file' : 'hub';
  return namesakes.filter(({ place }) => place === preferredPlace).length > 1;
}

/** Lists the paths of the project's records on the hub, as of the last sync. */
export async function listSharedRecordPaths(source: CatalogSource): Promise<string[]> {
  const cache = await source.findCache();
  const chains = (await cache?.entries.read((sql) => selectRecordChains(sql, source.options.project))) ?? [];
  return chains
    .filter(({ newest }) => !isRemoval(newest.entry.content))
    .flatMap(({ newest }) => parseRecordContent(newest.entry.content)?.path ?? []);
}

export class RecordNames {
  /** Each lookup reads all of a project's records, so a list looks up only the labels that may mean something else. */
  private readonly knownLabelsByProject = new Map<string, Promise<KnownLabels>>();

  constructor(private readonly source: CatalogSource) {}

  async opens({ project, label, numberOrId }: NamedRecord): Promise<boolean> {
    const knownLabels = this.knownLabelsByProject.get(project) ?? this.listKnownLabels(project);
    this.knownLabelsByProject.set(project, knownLabels);
    const keys = (await knownLabels).get(label);
    if (keys?.length === 0) return false;
    if (keys?.includes(numberOrId) === true) return true;

    const lookup = lookUpEntries(toEntrySource(this.source), [this.toName(project, label)], { willWrite: true });
    const [found] = await lookup.catch(onHubError(() => []));
    return found !== undefined && (getEntryNumber(found.entry) ?? found.entry.id) === numberOrId;
  }

  private toName(project: string, label: string): string {
    return project === this.source.options.project ? label : `${project}/${label}`;
  }

  /**
   * Lists the ambiguous labels, and those that only one of a project's records has, and that aren't an entry's ID or a
   * rule's name too.
   */
  private async listKnownLabels(project: string): Promise<KnownLabels> {
    const groups = [...Map.groupBy(await this.listLabeledRecords(project), ({ label }) => label).values()];
    const ambiguousRecords = groups
      .filter(isAmbiguous)
      .flat()
      .map((record) => ({ ...record, keys: [] }));
    const records = groups
      .filter((group) => group.length === 1)
      .flat()
      .filter(({ place }) => place !== 'other');

    const withoutRecords = { ...toEntrySource(this.source), loadRecords: () => Promise.resolve([]) };
    const names = records.map(({ label }) => this.toName(project, label));
    const others = await lookUpEntries(withoutRecords, names, { requiresFullId: true }).catch(
      onHubError(() => undefined),
    );
    const plainRecords = others === undefined ? [] : records.filter((_, index) => others[index] === undefined);
    return new Map([...plainRecords, ...ambiguousRecords].map(({ label, keys }) => [label, keys]));
  }

  private listLabeledRecords(project: string): Promise<LabeledRecord[]> {
    return this.source.read({ project }, ({ sql, view, files, localEntries }) => {
      const records: LabeledRecord[] = [];
      for (const entry of project === this.source.options.project ? localEntries : []) {
        const { id, label } = entry;
        if (label === undefined) continue;
        const versions = [...(files.versions?.get(id) ?? []), ...(files.twins?.get(entry)?.versions ?? [])];
        records.push({ label, keys: [id, ...versions.map(({ sequence }) => sequence)], place: 'file' });
      }

      const isReceived = sql !== undefined && view.types.includes('decision');
      const localSequences = new Set(view.localSequences);
      for (const { newest, versions } of isReceived ? selectRecordChains(sql, project) : []) {
        const label = describeRecord(newest.entry)?.label;
        if (label === undefined || localSequences.has(newest.entry.sequence)) continue;
        // A draft may have expired or been withdrawn, so only a lookup can tell whether its label opens it.
        const place = isDraft(newest.entry) || isRemoval(newest.entry.content) ? 'other' : 'hub';
        records.push({ label, keys: versions.map(({ sequence }) => sequence), place });
      }
      return records;
    });
  }
}
