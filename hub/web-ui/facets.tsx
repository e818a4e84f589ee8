/** The type and project filters. They appear beside the entry list on large screens and above it on small screens. */
import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { type EntryKind, getKindInfo } from '../../core/entry/entry-kind';
import { Icon, Link, formatNumber } from './components';
import * as state from './state';

type Facet = 'type' | 'project';

/** The number of projects to list until the user clicks "Show all". */
const FEW = 11;

export function Facets(): JSX.Element {
  const all = useSignal(false);
  const found = state.entryList.value;
  const chosen = state.filters.value;
  if (!found || state.screen.value !== 'entries') return <></>;
  const few = found.projects.slice(0, all.value ? undefined : FEW);
  const choice = (key: Facet, value: string, count: number, name: string, icon?: EntryKind): JSX.Element => (
    <li key={value}>
      <Link href={state.listHref({ [key]: value === chosen[key] ? undefined : value })} current={value === chosen[key]}>
        {icon && <Icon name={icon} />}
        <span>{name}</span>
        <small>{formatNumber(count)}</small>
      </Link>
    </li>
  );
  return (
    <div class="facets">
      <h2>Type</h2>
      <ul>{found.kinds.map(([kind, count]) => choice('type', kind, count, getKindInfo(kind).plural, kind))}</ul>
      <h2>Project</h2>
      <ul>
        {few.map(([project, count]) => choice('project', project, count, project))}
        {found.projects.length > few.length ? (
          <li>
            <button type="button" onClick={() => (all.value = true)}>
              Show all {found.projects.length}
            </button>
          </li>
        ) : null}
      </ul>
    </div>
  );
}

/** The filter menu for small screens, which closes when the user selects a filter. */
export function FacetMenu(): JSX.Element {
  const { type, project } = state.filters.value;
  const chosen = `${type === undefined ? 'All types' : getKindInfo(type).plural}, ${project ?? 'all projects'}`;
  return (
    <details class="menu" key={chosen}>
      <summary>{chosen}</summary>
      <Facets />
    </details>
  );
}
