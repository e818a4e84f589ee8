/** The Projects screen, which shows how much each project shares and which projects are inactive. */

import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { DAY_MS } from '../../../core/base/units';
import { getKindInfo } from '../../../core/model/entry/entry-kind';
import { describeMirrorState } from '../../../core/model/entry/mirror-notes';
import type { ProjectRow } from '../../../core/model/protocol/web-api';
import {
  formatContents,
  formatEntryCount,
  Link,
  formatNumber,
  formatCount,
  formatShortDate,
  sumCounts,
} from '../common/components';
import { projectHref, projects } from '../state/state';

const ACTIVE_DAYS = 7;
const INACTIVE_DAYS = 61;

function WeeklyBars({ weeks }: Pick<ProjectRow, 'weeks'>): JSX.Element {
  const max = Math.max(4, ...weeks);
  const label = `${formatEntryCount(sumCounts(weeks))} in the past six months, ${weeks.at(-1) ?? 0} this week`;
  return (
    <div class="weeks" role="img" aria-label={label}>
      {weeks.map((count, index) => (
        <i key={index} style={{ height: `${(100 * count) / max}%` }} />
      ))}
    </div>
  );
}

const COLUMNS: readonly (readonly [name: string, kind: string, order?: (a: ProjectRow, b: ProjectRow) => number])[] = [
  ['Project', 'name', (a, b) => (a.project < b.project ? -1 : 1)],
  ['Entries per week', 'bars'],
  ['Entries', 'count', (a, b) => b.total - a.total],
  ['By type', 'kinds'],
  ['Users', 'people', (a, b) => b.people.length - a.people.length],
  ['Last shared', 'last', (a, b) => (a.last_received_at < b.last_received_at ? 1 : -1)],
];
const sortedBy = signal('Last shared');

function summarizeActivity(rows: readonly ProjectRow[]): string {
  const maintained = rows.filter(({ mirror }) => mirror?.archived !== true);
  const archivedNote = maintained.length === rows.length ? '' : `, ${rows.length - maintained.length} archived`;
  const countActive = (days: number): number =>
    maintained.filter(({ last_received_at }) => Date.now() - Date.parse(last_received_at) < days * DAY_MS).length;
  const inactiveCount = maintained.length - countActive(INACTIVE_DAYS);
  const contents = formatContents(
    sumCounts(rows.map(({ total }) => total)),
    sumCounts(rows.map(({ guides = 0 }) => guides)),
  );
  const sharedSummary = `${formatCount(rows.length, 'project has shared', 'projects have shared')} ${contents}`;
  const inactiveNote = inactiveCount === 0 ? '' : `, ${inactiveCount} inactive for two months`;
  return `${sharedSummary}. ${countActive(ACTIVE_DAYS)} active in the past week${inactiveNote}${archivedNote}.`;
}

const Row = ({
  row: { project, weeks, total, kinds, guides, people, last_received_at, mirror },
}: {
  readonly row: ProjectRow;
}): JSX.Element => (
  <tr>
    <th scope="row">
      <Link href={projectHref(project)}>{project}</Link>
      {mirror && <small class={mirror.stale ? 'mirror stale' : 'mirror'}>{describeMirrorState(mirror)}</small>}
    </th>
    <td class="bars">
      <WeeklyBars weeks={weeks} />
    </td>
    <td class="count">{formatNumber(total)}</td>
    <td class="kinds">
      {kinds
        .map(([kind, count]) => formatCount(count, getKindInfo(kind).name, getKindInfo(kind).plural).toLowerCase())
        .concat(guides === undefined ? [] : formatCount(guides, 'guide'))
        .join(', ')}
    </td>
    <td class="people">{people.join(', ')}</td>
    <td class="last">
      <time dateTime={last_received_at}>{formatShortDate(last_received_at)}</time>
    </td>
  </tr>
);

export function ProjectsScreen(): JSX.Element {
  const rows = projects.value;
  if (!rows) return <main class="wide-screen" />;
  const [, , compareRows] = COLUMNS.find(([name]) => name === sortedBy.value) ?? [];
  return (
    <main class="wide-screen">
      <h1>Projects</h1>
      <p class="summary">{summarizeActivity(rows)}</p>
      <table class="blocks">
        <thead>
          <tr>
            {COLUMNS.map(([name, className, compare]) => (
              <th
                key={name}
                class={className}
                scope="col"
                aria-sort={name === sortedBy.value ? 'descending' : undefined}
              >
                {compare === undefined ? (
                  name
                ) : (
                  <button type="button" onClick={() => (sortedBy.value = name)}>
                    {name}
                  </button>
                )}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.toSorted(compareRows).map((row) => (
            <Row key={row.project} row={row} />
          ))}
        </tbody>
      </table>
    </main>
  );
}
