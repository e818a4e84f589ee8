/**
 * This node's view of what the nodes of a cluster share about mirrors. Each mirror, organization and guide hold is a
 * `SharedItem` in the client table, which is replicated. The node also saves a copy of the items, because a rollback or
 * a restore can remove them from that table.
 */

import { onHubError } from '../../../core/base/errors';
import { nodeDisk } from '../../data-dir/disk';
import { SHARED_ITEMS } from '../../data-dir/shared-items-file';
import { executeCommand, type LogEngine } from '../../engine/log-engine';
import { putSharedItem } from '../../engine/shared-store';
import { mergeSharedItems, MIRROR_PREFIX, MODE_KEY, type SharedItem } from '../../state/shared-items';

/** Matches the keys of the items that are worth saving. The others are of no use after a restart. */
const LASTING_KEY = /^(?:mode$|(?:mirror|organization|hold) )/;

export class SharedState {
  /** Whether changes go to all nodes. If not, each node has only its own mirrors. */
  isActive = false;
  private saved: ReadonlyMap<string, SharedItem> = new Map();
  private merged:
    | { readonly source: readonly SharedItem[] | undefined; readonly items: Map<string, SharedItem> }
    | undefined;

  constructor(
    readonly engine: LogEngine,
    readonly dataDir: string,
  ) {}

  get nodeId(): string | undefined {
    return this.engine.nodeId;
  }

  get isEmpty(): boolean {
    return [...this.listItems().keys()].every((key) => key === MODE_KEY);
  }

  async load(): Promise<void> {
    this.saved = mergeSharedItems((await SHARED_ITEMS.read(nodeDisk, this.dataDir, this.engine.hubId)) ?? []);
    this.merged = undefined;
  }

  /** Whether this node is the one to run a mirror or follow an organization. */
  isRunHere({ runner }: { readonly runner?: string | undefined }): boolean {
    return !this.isActive || runner === this.nodeId;
  }

  /** The node that ran a mirror when it was last shared, unless the mirror has been replaced since. */
  findLastRunner(project: string): unknown {
    const { value } = this.listItems().get(`${MIRROR_PREFIX} ${project}`) ?? {};
    const { publisher, runner } = Object(value) as Record<string, unknown>;
    return publisher === this.engine.clients.findMirror(project)?.id ? runner : undefined;
  }

  /** Returns the same map until an item changes. An item stays the same object until it does. */
  listItems(): ReadonlyMap<string, SharedItem> {
    const source = this.engine.clients.table.sharedItems;
    if (this.merged === undefined || this.merged.source !== source) {
      const lasting = (source ?? []).filter(({ key }) => LASTING_KEY.test(key));
      this.merged = { source, items: mergeSharedItems([...(this.merged?.items ?? this.saved).values()], lasting) };
    }
    return this.merged.items;
  }

  /** The items as they were when this node's files last were copies of them. */
  listSaved(): ReadonlyMap<string, SharedItem> {
    return this.saved;
  }

  /**
   * @param base the item that the change is based on
   * @returns the new item, unless this node hasn't received it yet
   * @throws HubError `id_conflict` if another node has changed it meanwhile
   */
  async put(key: string, value: unknown, base: SharedItem | undefined): Promise<SharedItem | undefined> {
    await putSharedItem(this.engine, key, value, base?.revision ?? 0);
    const stored = this.listItems().get(key);
    return stored !== base && stored?.by === this.nodeId ? stored : undefined;
  }

  /** Lists what the client table has lost, in a rollback or when the database was restored. */
  listLost(): readonly SharedItem[] {
    const inTable = mergeSharedItems(this.engine.clients.table.sharedItems ?? []);
    return [...this.listItems().values()].filter(({ key, revision }) => revision > (inTable.get(key)?.revision ?? 0));
  }

  async restoreLost(): Promise<void> {
    await Promise.all(
      this.listLost().map((item) =>
        executeCommand(this.engine, { kind: 'share', item, base: item.revision }, 'applied').catch(
          onHubError(() => undefined, 'id_conflict'),
        ),
      ),
    );
  }

  async save(): Promise<void> {
    const items = this.listItems();
    if (items.size === this.saved.size && [...items].every(([key, item]) => this.saved.get(key) === item)) return;
    await SHARED_ITEMS.write(nodeDisk, this.dataDir, this.engine.hubId, [...items.values()]);
    this.saved = items;
  }
}
