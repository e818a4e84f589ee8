/** The type and project filters. They appear beside the entry list on large screens and above it on small screens. */

import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { getKindInfo } from '../../../core/model/entry/entry-kind';
import type { EntryList } from '../../../core/model/protocol/web-api';
import * as state from '../state/state';
import { Icon, Link, formatNumber } from './components';

type Facet = 'type' | 'project';

const MAX_COLLAPSED_PROJECTS = 11;

/** Counts each project's matches of the selected type, largest first. */
export function countByProject({ projects, guide_projects: guideProjects = [] }: EntryList) {
  const { type } = state.filters.value;
  const entries = new Map(type === 'guide' ? [] : projects);
  const guides = new Map((type ?? 'guide') === 'guide' ? guideProjects : []);
  return [...new Set([...entries.keys(), ...guides.keys()])]
    .map((project) => ({ project, entries: entries.get(project) ?? 0, guides: guides.get(project) ?? 0 }))
    .sort((a, b) => b.entries + b.guides - a.entries - a.guides);
}

export function Facets(): JSX.Element {
  const isExpanded = useSignal(false);
  const list = state.entryList.value;
  const activeFilters = state.filters.value;
  if (!list || state.screen.value !== 'entries') return <></>;

  const taskCount = state.forYou.value?.tasks.length ?? 0;
  const projects = countByProject(list);
  const visibleProjects = projects.slice(0, isExpanded.value ? undefined : MAX_COLLAPSED_PROJECTS);

  // Clicking a project narrows the current search or filter. If there is none, it opens the project's home page.
  const isBrowsing = Object.values({ ...activeFilters, project: '' }).every((value = '') => value === '');
  const getHref = (key: Facet, value: string): string => {
    if (value === activeFilters[key]) return state.listHref({ [key]: undefined });
    return key === 'project' && isBrowsing ? state.projectHref(value) : state.listHref({ [key]: value });
  };

  const renderFacet = (
    key: Facet,
    value: string,
    count: number,
    name: string,
    icon?: state.ResultKind,
  ): JSX.Element => (
    <li key={value}>
      <Link href={getHref(key, value)} current={value === activeFilters[key]}>
        {icon && <Icon name={icon} />}
        <span>{name}</span>
        <small>{formatNumber(count)}</small>
      </Link>
    </li>
  );

  return (
    <div class="facets">
      <h2>Type</h2>
      <ul>
        {list.kinds.map(([kind, count]) => renderFacet('type', kind, count, getKindInfo(kind).plural, kind))}
        {(list.guide_total ?? 0) > 0 && renderFacet('type', 'guide', list.guide_total ?? 0, 'Guides', 'guide')}
        {taskCount > 0 && (
          <li>
            <Link href={state.TASKS_HREF}>
              <Icon name="task" />
              <span>My tasks</span>
              <small>{formatNumber(taskCount)}</small>
            </Link>
          </li>
        )}
      </ul>
      <h2>Project</h2>
      <ul>
        {visibleProjects.map(({ project, entries, guides }) =>
          renderFacet('project', project, entries + guides, project),
        )}
        {projects.length > visibleProjects.length ? (
          <li>
            <button type="button" onClick={() => (isExpanded.value = true)}>
              Show all {projects.length}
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
  let typeSummary = 'All types';
  if (type !== undefined) typeSummary = type === 'guide' ? 'Guides' : getKindInfo(type).plural;
  const filterSummary = `${typeSummary}, ${project ?? 'all projects'}`;
  return (
    <details class="menu" key={filterSummary}>
      <summary>{filterSummary}</summary>
      <Facets />
    </details>
  );
}
