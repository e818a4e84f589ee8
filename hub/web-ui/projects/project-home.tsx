/** A project's home page: its README, and an index of its entries with the open proposals set apart. */

import type { JSX, TargetedSubmitEvent } from 'preact';
import { useEffect, useLayoutEffect } from 'preact/hooks';
import { ENTRY_KINDS, getKindInfo } from '../../../core/model/entry/entry-kind';
import { describeMirrorState } from '../../../core/model/entry/mirror-notes';
import type { Stage } from '../../../core/model/entry/stage';
import type { IndexRow, ProjectHome } from '../../../core/model/protocol/web-api';
import { formatContents, formatEntryCount, formatNumber, Icon, Link } from '../common/components';
import { EntryIndex, getStageName } from '../common/entry-index';
import { GuideMenu, GuideTree } from '../guides/guide-tree';
import { FrontPage } from '../guides/guides';
import { isReturning } from '../state/place';
import * as state from '../state/state';

interface HomeProps {
  readonly project: string;
  readonly home: ProjectHome;
}

type Section = readonly [title: string, rows: readonly IndexRow[]];

const STAGES: readonly Stage[] = ['current', 'proposed', 'draft', 'obsolete'];
const getStageFilter = (): Stage | undefined => STAGES.find((stage) => stage === state.stageFilter.value);

const isProposal = ({ stage, state: label = stage }: IndexRow): boolean => label === 'proposed';

/**
 * Whether folders number their records separately, as the services in one repository may. That shows when two folders
 * have a record with the same label, such as ADR-1.
 */
function hasNumbersPerFolder(records: readonly IndexRow[]): boolean {
  const merged = records.filter(({ stage }) => stage !== 'draft');
  const labelGroups = [...Map.groupBy(merged, ({ label }) => label).values()];
  return labelGroups.some((group) => group.some(({ folder }) => folder !== group[0]?.folder));
}

/** Groups the index's rows: first the ADRs, which are the rows with a label, then the other entries by kind. */
function listSections(rows: readonly IndexRow[], isByFolder: boolean): Section[] {
  const records = rows.filter(({ label }) => label !== undefined);
  const getTitle = ({ folder = '' }: IndexRow): string => (isByFolder && folder !== '' ? `ADRs in ${folder}` : 'ADRs');
  const sections: Section[] = [...Map.groupBy(records, getTitle)].sort(([a], [b]) => a.localeCompare(b));

  for (const kind of ENTRY_KINDS) {
    const title = kind === 'decision' && records.length > 0 ? 'Other decisions' : getKindInfo(kind).plural;
    sections.push([title, rows.filter((row) => row.label === undefined && row.kind === kind)]);
  }
  return sections;
}

function StageFilter({ project, home: { rows, mirror } }: HomeProps): JSX.Element {
  const rowsByStage = Map.groupBy(rows, ({ stage }) => stage);
  const stages = STAGES.filter((stage) => rowsByStage.has(stage));
  const countRows = (stage: Stage | undefined): number =>
    stage === undefined ? rows.length : (rowsByStage.get(stage) ?? []).length;
  return (
    <nav class="stages" aria-label="Stage">
      {[undefined, ...stages].map((stage) => (
        <Link key={stage} href={state.projectHref(project, stage)} current={stage === getStageFilter()}>
          {stage === undefined ? 'All' : getStageName(stage, mirror?.archived)}{' '}
          <small>{formatNumber(countRows(stage))}</small>
        </Link>
      ))}
    </nav>
  );
}

function ProjectSearch({ project, id }: { readonly project: string; readonly id?: string }): JSX.Element {
  const search = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    state.navigate(state.listHref({ project, q: event.currentTarget.querySelector('input')?.value ?? '' }));
    requestAnimationFrame(() => document.getElementById('search')?.focus());
  };
  return (
    <form class="search" role="search" onSubmit={search}>
      <Icon name="search" />
      <input id={id} type="search" placeholder="Search this project" aria-label="Search this project" maxLength={400} />
    </form>
  );
}

function Sections({
  home,
  openNumber,
}: {
  readonly home: ProjectHome;
  readonly openNumber?: number | undefined;
}): JSX.Element {
  const stage = getStageFilter();
  const isArchived = home.mirror?.archived === true;
  const rows = home.rows.filter((row) => stage === undefined || row.stage === stage);
  // An archived project decides nothing anymore, so its proposals don't count as open.
  const isOpen = (row: IndexRow): boolean => !isArchived && isProposal(row);
  const isByFolder = hasNumbersPerFolder(home.rows.filter(({ label }) => label !== undefined));
  const otherRows = rows.filter((row) => !isOpen(row));

  return (
    <div class="project-index">
      {rows.length === 0 && stage !== undefined ? <p class="summary">No entries match the filter.</p> : null}
      <EntryIndex title="Open proposals" class="proposals" rows={rows.filter(isOpen)} openNumber={openNumber} />
      {listSections(otherRows, isByFolder).map(([title, sectionRows]) => (
        <EntryIndex key={title} title={title} rows={sectionRows} openNumber={openNumber} isArchived={isArchived} />
      ))}
    </div>
  );
}

/** The path of the page that was open last. When the reader returns to the index, its link gets the focus. */
let lastOpenedPath: string | undefined;

const findLastOpenedLink = (): HTMLElement | undefined =>
  [...document.querySelectorAll<HTMLAnchorElement>('.project-index a, .tree a')].find(
    ({ pathname }) => pathname === lastOpenedPath,
  );

/** The list beside a project's pages: its tree of guides, and its index of entries too while a page is open. */
export function IndexBesidePage({ project }: { readonly project: string }): JSX.Element {
  const home = state.projectHome.value;
  const isPageOpen = state.isPageOpen.value;
  useEffect(() => {
    if (!isPageOpen) return;
    lastOpenedPath = location.pathname;
    if (!isReturning()) findLastOpenedLink()?.scrollIntoView({ block: 'nearest' });
  }, [Boolean(home), state.selectedSequence.value, state.guidePath.value, isPageOpen]);
  return (
    <>
      <Link href={state.projectHref(project)} class="project-name" current={!isPageOpen}>
        {project}
      </Link>
      <GuideTree />
      {home && isPageOpen ? <Sections home={home} openNumber={state.selectedEntry.value?.number} /> : null}
    </>
  );
}

const isEmpty = (home: ProjectHome): boolean =>
  home.rows.length === 0 && (home.guides ?? home.guide_notice ?? home.held) === undefined;

/** A project's home page. It fills the screen, unless the project has guides, whose tree is then beside it. */
export function ProjectHomePane({ project }: { readonly project: string }): JSX.Element {
  const home = state.projectHome.value;
  useLayoutEffect(() => {
    findLastOpenedLink()?.focus({ preventScroll: isReturning() });
    lastOpenedPath = undefined;
  }, []);

  if (home === undefined) return <main class="wide-screen" />;
  if (home === null || isEmpty(home))
    return (
      <main class="wide-screen">
        <h1>{project}</h1>
        <p class="summary">
          This project doesn’t exist, or has no entries that you can read.{' '}
          <Link href="/projects">Show all projects</Link>
        </p>
      </main>
    );

  const { rows, omitted, held, mirror, incomplete, guides, guide_notice: guideNotice } = home;
  const Pane = guides === undefined ? 'main' : 'section';
  return (
    <Pane class="wide-screen home">
      <h1>{project}</h1>
      <p class="summary">
        {formatContents(rows.length + omitted, guides?.length)}
        {mirror && <span class={mirror.stale ? 'stale' : ''}>, {describeMirrorState(mirror)}</span>} ·{' '}
        <Link href={`/?project=${project}${rows.length === 0 ? '&type=guide' : ''}`}>Recent activity</Link>
      </p>
      {mirror?.archived && <p class="notice">This project is archived, so its entries may no longer apply.</p>}
      {held === undefined ? null : (
        <p class="notice">
          The hub hasn’t published the latest changes to {formatEntryCount(held)}, so this index may be out of date.
        </p>
      )}
      {incomplete ? <p class="notice">The hub is still indexing, so some entries are missing.</p> : null}
      {guideNotice === undefined ? null : <p class="notice">{guideNotice}</p>}
      {omitted === 0 ? null : (
        <p class="notice">This index leaves out {formatNumber(omitted)} older entries. Search to find them.</p>
      )}
      {guides && (
        <div class="tools small-screen">
          <ProjectSearch project={project} />
        </div>
      )}
      <GuideMenu />
      {getStageFilter() === undefined ? <FrontPage isShort={rows.length > 0} /> : null}
      <div class="tools">
        {rows.length === 0 ? null : <StageFilter project={project} home={home} />}
        {guides === undefined ? <ProjectSearch project={project} id="search" /> : null}
      </div>
      <Sections home={home} />
    </Pane>
  );
}
