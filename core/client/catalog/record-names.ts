/** Tells whether a record's name, such as `shop/ADR-41`, opens that record when it is typed. */

import { onHubError } from '../../base/errors';
import { groupBy } from '../../base/group-by';
import { selectRecordLabels } from '../../machine/cache-db/record-queries';
import { lookUpEntries } from '../../machine/lookup/find-entry';
import { getEntryNumber } from '../../reading/view/entry-view';
import type { CatalogSource } from './catalog-source';
import { toEntrySource } from './lookup-source';

interface NamedRecord {
  readonly project: string;
  readonly label: string;
  /** A checkout's file and the hub's version of it have the same number, but may have different IDs. */
  readonly numberOrId: number | string;
}

export class RecordNames {
  /** Each lookup reads all of a project's records, so a list looks up only the labels that may mean something else. */
  private readonly plainLabelsByProject = new Map<string, Promise<ReadonlySet<string>>>();

  constructor(private readonly source: CatalogSource) {}

  async opens({ project, label, numberOrId }: NamedRecord): Promise<boolean> {
    const plainLabels = this.plainLabelsByProject.get(project) ?? this.listPlainLabels(project);
    this.plainLabelsByProject.set(project, plainLabels);
    if ((await plainLabels).has(label)) return true;

    const lookup = lookUpEntries(toEntrySource(this.source), [this.toName(project, label)], {});
    const [found] = await lookup.catch(onHubError(() => []));
    return found !== undefined && (getEntryNumber(found.entry) ?? found.entry.id) === numberOrId;
  }

  private toName(project: string, label: string): string {
    return project === this.source.options.project ? label : `${project}/${label}`;
  }

  /** Lists the labels that only one of a project's records has, and that aren't an entry's ID or a rule's name too. */
  private async listPlainLabels(project: string): Promise<ReadonlySet<string>> {
    const groups = groupBy(await this.listLabels(project), (label) => label);
    const labels = [...groups].filter(([, group]) => group.length === 1).map(([label]) => label);

    const withoutRecords = { ...toEntrySource(this.source), loadRecords: () => Promise.resolve([]) };
    const names = labels.map((label) => this.toName(project, label));
    const others = await lookUpEntries(withoutRecords, names, { requiresFullId: true }).catch(
      onHubError(() => undefined),
    );
    return new Set(others && labels.filter((_, index) => others[index] === undefined));
  }

  private listLabels(project: string): Promise<string[]> {
    return this.source.read({ project }, ({ sql, view, localEntries }) => {
      const isReceived = sql !== undefined && view.types.includes('decision');
      const labelsBySequence = isReceived ? selectRecordLabels(sql, project) : new Map<number, string>();
      for (const sequence of view.localSequences) labelsBySequence.delete(sequence);
      const ownLabels = project === this.source.options.project ? localEntries.map(({ label }) => label) : [];
      return [...ownLabels, ...labelsBySequence.values()].filter((label) => label !== undefined);
    });
  }
}
