/** Runs the `confchange` cases, which apply a series of commands to one configuration. */

import {
  allMembers,
  applyConfigurationChange,
  EMPTY_CONFIGURATION,
  type Configuration,
  type ConfigurationChange,
} from '../../../../hub/cluster/raft/configuration';
import type { Case } from './data-driven';
import { describeConfiguration } from './describe';

const KINDS: Readonly<Record<string, ConfigurationChange['kind']>> = {
  v: 'add-voter',
  l: 'add-learner',
  r: 'remove',
};

export function parseChange(input: readonly string[]): ConfigurationChange {
  const word = input.join(' ').trim();
  const kind = KINDS[word.charAt(0)];
  if (kind === undefined) throw new Error(`unknown change ${word}`);
  return { kind, node: Number(word.slice(1)) };
}

/** Runs a file's cases in order. Each command advances the log index by one. */
export function configurationRunner(): (one: Case) => string[] {
  let configuration: Configuration = EMPTY_CONFIGURATION;
  let nextOf = new Map<number, number>();
  let lastIndex = 0;
  return (one) => {
    try {
      configuration = applyConfigurationChange(configuration, parseChange(one.input));
    } catch (error) {
      return [error instanceof Error ? error.message : String(error)];
    } finally {
      const known = nextOf;
      const begin = Math.max(lastIndex, 1);
      nextOf = new Map(allMembers(configuration).map((id) => [id, known.get(id) ?? begin]));
      lastIndex += 1;
    }
    return [describeConfiguration(configuration), ...[...nextOf].map(([id, next]) => line(configuration, id, next))];
  };
}

function line({ learners }: Configuration, id: number, next: number): string {
  return `${id}: StateProbe match=0 next=${next}${learners.includes(id) ? ' learner' : ''}`;
}
