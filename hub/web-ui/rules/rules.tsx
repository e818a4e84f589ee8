/**
 * The Rules screen, which shows how far shared rules are adopted. A "source" is a hub project or a Git repository with
 * rules, and a "follower" is a project that uses them. The screen has a summary of each source, and a view of one rule
 * or one project.
 */

import type { ComponentChildren, JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { AdoptionState, Follower, RuleAdoption, SourceAdoption } from '../../../core/model/protocol/adoption-api';
import {
  describeFollowerReport,
  describeFollowerState,
  GIT_SOURCE_NOTE,
} from '../../../core/rules/adoption/adoption-wording';
import { formatCount, formatFullDay, formatNumber, Icon, Link } from '../common/components';
import { adoptionReport, projectHref, rulesHref, rulesView } from '../state/state';
import { Exceptions, FilteredList, type ListRow, StateBar, StateCounts, StateLabel } from './rule-lists';

interface SourceProps {
  readonly source: SourceAdoption;
}

/** Returns the state filters that match a row. A row with exceptions also matches "off", whatever its own state. */
const withExceptions = (state: AdoptionState, exceptions: readonly unknown[]): readonly AdoptionState[] =>
  exceptions.length > 0 && state !== 'off' ? [state, 'off'] : [state];

/** Moves the focus to the heading when it first appears, because the link that led to the view no longer exists. */
function Heading({ children }: { readonly children: ComponentChildren }): JSX.Element {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    if (document.activeElement === document.body) heading.current?.focus();
  }, []);
  return (
    <h1 ref={heading} tabIndex={-1}>
      {children}
    </h1>
  );
}

const RuleName = ({ source, rule: { rule, title } }: SourceProps & { readonly rule: RuleAdoption }): JSX.Element => (
  <div class="subject">
    <Link href={rulesHref({ source: source.source, rule })}>
      <bdi>{rule}</bdi>
    </Link>
    {title === null ? null : (
      <small>
        <bdi>{title}</bdi>
      </small>
    )}
  </div>
);

const ProjectName = ({ source, project }: SourceProps & { readonly project: string }): JSX.Element => (
  <div class="subject">
    <Link href={rulesHref({ source: source.source, follower: project })}>{project}</Link>
  </div>
);

const describeReport = (follower: Follower): string =>
  describeFollowerReport(follower, formatFullDay(follower.reported_at)).join(' · ');

/** Counts the projects that have turned a rule off, wholly or in part. */
const countOff = ({ counts, partly_off }: RuleAdoption): number => counts.off + partly_off;

/** Returns the state filters that match a rule. */
function listRuleStates(rule: RuleAdoption): AdoptionState[] {
  const states: AdoptionState[] = [];
  if (countOff(rule) > 0) states.push('off');
  if (rule.counts.behind > 0) states.push('behind');
  return states;
}

/** Lists a source's rules, with those first that the most projects have turned off or are behind on. */
function listRules(source: SourceAdoption): ListRow[] {
  return source.rules
    .toSorted((a, b) => countOff(b) - countOff(a) || b.counts.behind - a.counts.behind)
    .map((rule) => ({
      key: rule.rule,
      text: `${rule.rule} ${rule.title ?? ''}`,
      states: listRuleStates(rule),
      render: () => (
        <>
          <RuleName source={source} rule={rule} />
          <StateBar counts={rule.counts} />
          <StateCounts counts={rule.counts} partlyOff={rule.partly_off} />
        </>
      ),
    }));
}

function listProjects(source: SourceAdoption): ListRow[] {
  const followers = source.projects.map((follower): ListRow => {
    const { project, state, exceptions } = follower;
    return {
      key: project,
      text: [project, ...exceptions.flatMap(({ rule, reason }) => [rule, reason])].join(' '),
      states: withExceptions(state, exceptions),
      render: () => (
        <>
          <ProjectName source={source} project={project} />
          <StateLabel state={state} text={describeFollowerState(follower)} />
          <div class="detail">
            <Exceptions exceptions={exceptions} showsRule />
            <small>{describeReport(follower)}</small>
          </div>
        </>
      ),
    };
  });
  const nonFollowers = source.not_following.map((project): ListRow => ({
    key: project,
    text: project,
    states: ['not_following'],
    render: () => (
      <>
        <ProjectName source={source} project={project} />
        <StateLabel state="not_following" />
      </>
    ),
  }));
  return [...followers, ...nonFollowers];
}

/** Lists one rule in every project, or every rule in one project. */
function listStatuses(source: SourceAdoption, by: 'project' | 'rule'): ListRow[] {
  const rules = new Map(source.rules.map((rule) => [rule.rule, rule]));
  return (source.statuses ?? []).map((status) => {
    const { project, state, exceptions } = status;
    const rule = by === 'rule' ? rules.get(status.rule) : undefined;
    return {
      key: status[by],
      text: [status[by], rule?.title ?? '', ...exceptions.map(({ reason }) => reason)].join(' '),
      states: withExceptions(state, exceptions),
      render: () => (
        <>
          {rule ? <RuleName source={source} rule={rule} /> : <ProjectName source={source} project={project} />}
          <StateLabel state={state} />
          <div class="detail">
            <Exceptions exceptions={exceptions} />
          </div>
        </>
      ),
    };
  });
}

const BackLink = ({ source, view }: SourceProps & { readonly view?: 'projects' }): JSX.Element => (
  <Link class="up" href={rulesHref({ source: source.source, view })}>
    <Icon name="back" />
    <span>
      {view === undefined ? 'Rules from' : 'Followers of'} <bdi>{source.source}</bdi>
    </span>
  </Link>
);

const GitNote = ({ source }: SourceProps): JSX.Element | null =>
  source.kind === 'git' ? <p class="summary">{GIT_SOURCE_NOTE}</p> : null;

const RuleView = ({ source, rule }: SourceProps & { readonly rule: RuleAdoption }): JSX.Element => (
  <>
    <BackLink source={source} />
    <Heading>
      <bdi>{rule.title ?? rule.rule}</bdi>
    </Heading>
    <p class="summary">
      <bdi>{`${source.source}/${rule.rule}`}</bdi>
      {rule.sequence === null ? null : (
        <>
          {' · '}
          <Link href={`/e/${rule.sequence}`}>Read the rule</Link>
        </>
      )}
    </p>
    <GitNote source={source} />
    <div class="totals">
      <StateBar counts={rule.counts} />
      <StateCounts counts={rule.counts} partlyOff={rule.partly_off} />
    </div>
    <FilteredList rows={listStatuses(source, 'project')} noun="projects" />
  </>
);

function ProjectView({ source, project }: SourceProps & { readonly project: string }): JSX.Element {
  const follower = source.projects.find((candidate) => candidate.project === project);
  return (
    <>
      <BackLink source={source} view="projects" />
      <Heading>{project}</Heading>
      {follower === undefined ? (
        <p class="summary">
          This project hasn’t reported that it follows <bdi>{source.source}</bdi>.
        </p>
      ) : (
        <>
          <p class="summary">
            <StateLabel state={follower.state} text={describeFollowerState(follower)} /> · {describeReport(follower)} ·{' '}
            <Link href={`/e/${follower.sequence}`}>Read the report</Link> ·{' '}
            <Link href={projectHref(project)}>Entries</Link>
          </p>
          <GitNote source={source} />
          <FilteredList rows={listStatuses(source, 'rule')} noun="rules" />
        </>
      )}
    </>
  );
}

function SourceView({ source, all }: SourceProps & { readonly all: readonly SourceAdoption[] }): JSX.Element {
  const showsProjects = rulesView.value.view === 'projects';
  const projectCount = source.projects.length + source.not_following.length;
  return (
    <>
      <Heading>Rules</Heading>
      {all.length > 1 ? (
        <nav class="chips sources" aria-label="Sources">
          {all.map(({ source: name, projects }) => (
            <Link key={name} href={rulesHref({ source: name })} current={name === source.source}>
              <bdi>{name}</bdi> <small>{formatCount(projects.length, 'follower')}</small>
            </Link>
          ))}
        </nav>
      ) : null}
      <p class="summary">
        {formatCount(source.projects.length, 'project follows', 'projects follow')} the{' '}
        {formatCount(source.rules.length, 'rule')} from <bdi>{source.source}</bdi>.{' '}
        {source.kind === 'git' ? GIT_SOURCE_NOTE : null}
      </p>
      <div class="totals">
        <StateBar counts={source.counts} />
        <StateCounts counts={source.counts} />
      </div>
      <nav class="tabs" aria-label="Views">
        <Link href={rulesHref({ source: source.source })} current={!showsProjects}>
          By rule <small>{formatNumber(source.rules.length)}</small>
        </Link>
        <Link href={rulesHref({ source: source.source, view: 'projects' })} current={showsProjects}>
          By project <small>{formatNumber(projectCount)}</small>
        </Link>
      </nav>
      <FilteredList
        key={`${source.source} ${String(showsProjects)}`}
        rows={showsProjects ? listProjects(source) : listRules(source)}
        noun={showsProjects ? 'projects' : 'rules'}
      />
    </>
  );
}

const NoRules = (): JSX.Element => (
  <>
    <Heading>Rules</Heading>
    <p class="summary">No project shares or follows rules yet.</p>
    <p>
      Share a project’s rules with <code>ctx share --rules</code>, then run <code>ctx rules follow</code> in your other
      projects. This page shows which projects are current, are behind, or have turned a rule off.
    </p>
  </>
);

const NotFound = (): JSX.Element => (
  <>
    <Heading>Not found</Heading>
    <p class="summary">
      This source, rule or project doesn’t exist, or you can’t read it. <Link href="/rules">Show all rules</Link>
    </p>
  </>
);

/** Chooses the view that the URL asks for. If it names no source, that is the first one. */
function renderView(sources: readonly SourceAdoption[]): JSX.Element {
  const { source: name, rule: ruleName, follower } = rulesView.value;
  const source = sources.find((candidate) => name === undefined || candidate.source === name);
  if (source === undefined) return name === undefined ? <NoRules /> : <NotFound />;
  if (ruleName === undefined && follower === undefined) return <SourceView source={source} all={sources} />;

  if ((source.statuses ?? []).length === 0) return <NotFound />;
  const rule = source.rules.find((candidate) => candidate.rule === ruleName);
  return rule ? <RuleView source={source} rule={rule} /> : <ProjectView source={source} project={follower ?? ''} />;
}

export function RulesScreen(): JSX.Element {
  const { rule, follower } = rulesView.value;
  const report = adoptionReport.value;
  // The key resets the scroll position when the user drills down or goes back.
  return (
    <main key={`${rule ?? ''} ${follower ?? ''}`} class="wide-screen rules-screen" aria-busy={report === undefined}>
      {report && renderView(report.sources)}
    </main>
  );
}
