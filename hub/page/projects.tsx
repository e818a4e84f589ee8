/** The projects: what each one shares, and which have become quiet. */
import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { typeFacts } from '../../core/entry-types';
import type { ProjectRow } from '../../core/page';
import { entriesIn, Link, number, plural, shortDate, sumOf } from './parts';
import { projects } from './state';

/** A project without new entries for this long is called quiet. */
const QUIET_WEEKS = 9;

function Weeks({ weeks }: Pick<ProjectRow, 'weeks'>): JSX.Element {
  const most = Math.max(4, ...weeks);
  const label = `${entriesIn(sumOf(weeks))} in half a year, ${weeks.at(-1) ?? 0} this week`;
  return (
    <div class="weeks" role="img" aria-label={label}>
      {weeks.map((count, at) => (
        <i key={at} style={{ height: `${(100 * count) / most}%` }} />
      ))}
    </div>
  );
}

const COLUMNS: readonly (readonly [name: string, kind: string, order?: (a: ProjectRow, b: ProjectRow) => number])[] = [
  ['Project', 'name', (a, b) => (a.project < b.project ? -1 : 1)],
  ['Written per week', 'bars'],
  ['Entries', 'count', (a, b) => b.total - a.total],
  ['Of these', 'kinds'],
  ['People', 'people', (a, b) => b.people.length - a.people.length],
  ['Last entry', 'last', (a, b) => (a.last_at < b.last_at ? 1 : -1)],
];
const sortedBy = signal('Last entry');

function summary(rows: readonly ProjectRow[]): string {
  const active = rows.filter(({ weeks }) => (weeks.at(-1) ?? 0) > 0).length;
  const quiet = rows.filter(({ weeks }) => sumOf(weeks.slice(-QUIET_WEEKS)) === 0).length;
  const shared = `${plural(rows.length, 'project shares', 'projects share')} ${entriesIn(sumOf(rows.map(({ total }) => total)))}`;
  const silent = quiet === 0 ? '' : ` ${quiet} wrote nothing for two months.`;
  return `${shared}. ${active} of them wrote something this week.${silent}`;
}

const Row = ({ row: { project, weeks, total, types, people, last_at } }: { readonly row: ProjectRow }): JSX.Element => (
  <tr>
    <th scope="row">
      <Link href={`/?project=${project}`}>{project}</Link>
    </th>
    <td class="bars">
      <Weeks weeks={weeks} />
    </td>
    <td class="count">{number(total)}</td>
    <td class="kinds">
      {types
        .map(([type, count]) => plural(count, typeFacts(type).name, typeFacts(type).plural).toLowerCase())
        .join(', ')}
    </td>
    <td class="people">{people.join(', ')}</td>
    <td class="last">
      <time dateTime={last_at}>{shortDate(last_at)}</time>
    </td>
  </tr>
);

export function Projects(): JSX.Element {
  const rows = projects.value;
  if (!rows) return <main class="wide-screen" />;
  const [, , order] = COLUMNS.find(([name]) => name === sortedBy.value) ?? [];
  return (
    <main class="wide-screen">
      <h1>Projects</h1>
      <p class="summary">{summary(rows)}</p>
      <table class="blocks">
        <thead>
          <tr>
            {COLUMNS.map(([name, kind, isSortable]) => (
              <th key={name} class={kind} scope="col" aria-sort={name === sortedBy.value ? 'descending' : undefined}>
                {isSortable === undefined ? (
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
          {rows.toSorted(order).map((row) => (
            <Row key={row.project} row={row} />
          ))}
        </tbody>
      </table>
    </main>
  );
}
