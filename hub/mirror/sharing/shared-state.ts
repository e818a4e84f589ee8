/**
 * This node's view of what the nodes of a cluster share about mirrors. Each mirror, organization and guide hold is a
 * `SharedItem` in the client table, which is replicated. The node also saves a copy of the items, because a database
 * that goes back in time can lose them.
 */

import { onHubError } from '../../../core/base/errors';
import { nodeDisk } from '../../data-dir/disk';
import { SHARED_ITEMS } from '../../data-dir/shared-items-file';
import { executeCommand, type LogEngine } from '../../engine/log-engine';
import { putSharedItem } from '../../engine/shared-store';
import { isChatItem } from '../../state/chats';
import { mergeSharedItems, type SharedItem } from '../../state/shared-items';
import { loadOnce } from './load-once';

const LASTING_KEY = /^(?:mirror|organization|hold) /;
/** Whether an item is worth saving. The others are of no use after a restart. */
const isLasting = (item: SharedItem): boolean => LASTING_KEY.test(item.key) || isChatItem(item);

export class SharedState {
  isLoaded = false;
  private saved: ReadonlyMap<string, SharedItem> = new Map();
  private merged:
    | { readonly source: readonly SharedItem[] | undefined; readonly items: Map<string, SharedItem> }
    | undefined;

  /** @throws HubError if the migration can't finish yet. The node must then use none of the lists. */
  readonly load = loadOnce(async () => {
    this.saved = mergeSharedItems((await SHARED_ITEMS.read(nodeDisk, this.dataDir, this.engine.hubId)) ?? []);
    this.merged = undefined;
    await this.migrate(this);
    this.isLoaded = true;
  });

  /** @param migrate moves lists that this node still has in files to the shared items */
  constructor(
    readonly engine: LogEngine,
    readonly dataDir: string,
    private readonly migrate: (state: SharedState) => Promise<void>,
  ) {}

  get nodeId(): string | undefined {
    return this.engine.nodeId;
  }

  /** False for a single hub, which keeps its lists in files. */
  get isShared(): boolean {
    return this.nodeId !== undefined;
  }

  /** Whether this node is the one to run a mirror or follow an organization. */
  isRunHere({ runner }: { readonly runner?: string | undefined }): boolean {
    return !this.isShared || runner === this.nodeId;
  }

  /** Returns the same map until an item changes. An item stays the same object until it does. */
  listItems(): ReadonlyMap<string, SharedItem> {
    const source = this.engine.clients.table.sharedItems;
    if (this.merged === undefined || this.merged.source !== source) {
      const known = [...(this.merged?.items ?? this.saved).values(), ...(source ?? [])];
      this.merged = { source, items: mergeSharedItems(known.filter(isLasting)) };
    }
    return this.merged.items;
  }

  /** The items in this node's copy. */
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

  /** Stores the items again that the client table has lost when its database went back in time. */
  async restoreLost(): Promise<void> {
    const inTable = mergeSharedItems(this.engine.clients.table.sharedItems ?? []);
    const lost = [...this.listItems().values()].filter(
      ({ key, revision }) => revision > (inTable.get(key)?.revision ?? 0),
    );
    await Promise.all(
      lost.map((item) =>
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
