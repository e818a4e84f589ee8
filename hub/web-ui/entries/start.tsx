/** What the first screen has besides the search: the projects, the recent entries, and the open items. */

import type { JSX } from 'preact';
import { formatContents, Link } from '../common/components';
import { Row } from '../common/entry-row';
import { countByProject } from '../common/facets';
import * as state from '../state/state';
import { OpenItems } from './open-items';

const MAX_PROJECTS = 12;

function RecentEntries({ kind }: { readonly kind: state.RecentKind }): JSX.Element {
  const rows = state.listRecent(kind);
  if (rows.length === 0) return <></>;
  return (
    <section aria-label={`Recent ${kind}s`}>
      <div class="above">
        <h2>Recent {kind}s</h2>
        <Link href={state.listHref({ type: kind })}>All {kind}s</Link>
      </div>
      <ul>
        {rows.map((row) => (
          <Row key={row.sequence} row={row} isSearch={false} />
        ))}
      </ul>
    </section>
  );
}

export function StartSections(): JSX.Element {
  const list = state.entryList.value;
  const projects = list ? countByProject(list) : [];
  const newCount = list?.rows.filter(state.isNew).length ?? 0;
  const decisions = state.recentDecisions.value;
  if (projects.length === 0 || state.isListLoading.value) return <></>;

  const mayHaveMoreNew = newCount === list?.rows.length && newCount < list.total;
  const countText = mayHaveMoreNew ? `${newCount}+` : `${newCount}`;
  const newNote = newCount === 0 ? '' : ` (${countText} new)`;

  return (
    <>
      <section class="project-cards" aria-label="Projects">
        <div class="above">
          <h2>Projects</h2>
          {projects.length > MAX_PROJECTS ? <Link href="/projects">Show all {projects.length}</Link> : null}
        </div>
        <ul>
          {projects.slice(0, MAX_PROJECTS).map(({ project, entries, guides }) => (
            <li key={project}>
              <Link href={state.projectHref(project)}>
                <b>{project}</b> <small>{formatContents(entries, guides)}</small>
              </Link>
            </li>
          ))}
        </ul>
      </section>
      <div class="columns">
        {/* Without decisions, the screen lists the newest entries of all types instead. */}
        {decisions.length === 0 ? null : (
          <div class="recent">
            <section aria-label="Recent decisions">
              <div class="above">
                <h2>Recent decisions</h2>
                <span>
                  <Link href={state.listHref({ type: 'decision' })}>All decisions</Link>
                  <Link href={state.TIMELINE_HREF}>
                    All activity
                    {newNote}
                  </Link>
                </span>
              </div>
              <ul>
                {decisions.map((row) => (
                  <Row key={row.sequence} row={row} isSearch={false} />
                ))}
              </ul>
            </section>
            <RecentEntries kind="convention" />
            <RecentEntries kind="learning" />
          </div>
        )}
        <OpenItems />
      </div>
    </>
  );
}
