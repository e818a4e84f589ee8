/**
 * Tells a cluster's other nodes which repositories this one can't fetch. An operator then learns of it before this node
 * has to take those mirrors over.
 */

import { type SharingEngine, updateSharedItem } from '../../engine/shared-store';
import { findSharedItem } from '../../state/shared-items';

const toKey = (nodeId: string | undefined): string => `unreachable ${nodeId}`;

function listProjects({ clients }: SharingEngine, nodeId: string | undefined): readonly unknown[] {
  const { value } = findSharedItem(clients.table, toKey(nodeId)) ?? {};
  return Array.isArray(value) ? value : [];
}

export async function reportUnreachable(engine: SharingEngine, projects: readonly string[]): Promise<void> {
  const sorted = projects.toSorted();
  if (sorted.join() !== listProjects(engine, engine.nodeId).join())
    await updateSharedItem(engine, toKey(engine.nodeId), () => sorted);
}

/** Creates a function that warns if any node can't fetch a mirror's repository. */
export function createReachWarner(engine: SharingEngine): (project: string, runner?: string) => string | undefined {
  const nodes = (engine.listRunningNodes?.() ?? []).map((node) => ({
    ...node,
    unreachable: new Set(listProjects(engine, node.id)),
  }));
  return (project, runner) => {
    const failing = nodes.filter(({ id, unreachable }) => id !== runner && unreachable.has(project));
    const [only, ...others] = nodes.filter((node) => !failing.includes(node));
    if (failing.length === 0) return undefined;
    if (only !== undefined && others.length === 0) return `only node ${only.address} can fetch ${project}`;
    return `${failing.map(({ address }) => `node ${address}`).join(' and ')} can't fetch ${project}`;
  };
}
