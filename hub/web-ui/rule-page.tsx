/** The body of a rule's page: why the rule exists, what it checks, and which projects follow it. */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { SourceAdoption } from '../../core/protocol/adoption-api';
import type { EntryDetail, SharedRule } from '../../core/protocol/web-api';
import { describeExceptionScope } from '../../core/rules/adoption-wording';
import { formatCount, Link } from './components';
import { entryList, fetchRuleAdoption, rulesHref } from './state';

/** The Rules screen lists the rest. */
const MAX_EXCEPTIONS = 5;

const SEVERITIES = {
  warning: 'Warning. Violations are reported, but don’t fail a check.',
  error: 'Error. A new violation fails the check.',
};

const Field = ({ name, children }: { readonly name: string; readonly children: ComponentChildren }): JSX.Element => (
  <section>
    <h2>{name}</h2>
    <div class="text">{children}</div>
  </section>
);

function Scope({ rule: { scope, globs } }: { readonly rule: SharedRule }): JSX.Element {
  if (scope === 'always') return <p>All files</p>;
  if (scope === 'on-demand') return <p>No particular files. Agents load this rule when it’s relevant.</p>;
  return (
    <p class="globs">
      {globs.map((glob) => (
        <code key={glob}>{glob}</code>
      ))}
    </p>
  );
}

/** Formats the pattern in a check's description as code. */
function withCode(description: string, pattern: string): ComponentChildren {
  const start = pattern === '' ? -1 : description.indexOf(` ${pattern}`) + 1;
  if (start <= 0) return description;
  return [description.slice(0, start), <code key="pattern">{pattern}</code>, description.slice(start + pattern.length)];
}

function Checks({ rule: { checks } }: { readonly rule: SharedRule }): JSX.Element {
  if (checks.length === 0) return <p>None. This rule is guidance for people and agents.</p>;
  return (
    <>
      {checks.map(({ description, pattern, message }, index) => (
        <p key={index}>
          <bdi>{withCode(description, pattern)}</bdi>
          {message === undefined ? null : (
            <small class="check-message">
              Message: <bdi>{message}</bdi>
            </small>
          )}
        </p>
      ))}
    </>
  );
}

const Examples = ({ name, texts }: { readonly name: string; readonly texts: readonly string[] }): JSX.Element | null =>
  texts.length === 0 ? null : (
    <Field name={name}>
      {texts.map((text, index) => (
        <pre key={index} tabIndex={0}>
          <code>{text}</code>
        </pre>
      ))}
    </Field>
  );

function Adoption({ source, rule }: { readonly source: string; readonly rule: string }): JSX.Element | null {
  const [adoption, setAdoption] = useState<SourceAdoption>();
  // The list changes with every new entry and retraction, either of which can change the report.
  const list = entryList.value;
  useEffect(() => {
    const request = new AbortController();
    void fetchRuleAdoption(source, rule, request.signal).then((found) => request.signal.aborted || setAdoption(found));
    return () => request.abort();
  }, [source, rule, list]);
  const counts = adoption?.rules.find((candidate) => candidate.rule === rule)?.counts;
  if (counts === undefined) return null;
  const followers = counts.current + counts.behind + counts.off;
  const exceptions = (adoption?.statuses ?? []).flatMap(({ project, exceptions: all }) =>
    all.map((exception) => ({ project, exception })),
  );
  const href = rulesHref({ source, rule });
  return (
    <>
      <Field name="Followers">
        {followers === 0 ? (
          <p>
            None yet. To follow it, run <code>ctx rules follow {source}</code>.
          </p>
        ) : (
          <p>
            <Link href={href}>{formatCount(followers, 'project')}</Link>
            {counts.behind === 0 ? '' : `, ${counts.behind} of them behind`}
          </p>
        )}
      </Field>
      {exceptions.length === 0 ? null : (
        <Field name="Exceptions">
          {exceptions.slice(0, MAX_EXCEPTIONS).map(({ project, exception }, index) => (
            <p key={index}>
              <b>{project}</b>, <bdi>{describeExceptionScope(exception)}</bdi>: <bdi>{exception.reason}</bdi>
            </p>
          ))}
          {exceptions.length > MAX_EXCEPTIONS ? (
            <p>
              <Link href={href}>Show all {exceptions.length}</Link>
            </p>
          ) : null}
        </Field>
      )}
    </>
  );
}

interface RuleFieldsProps {
  readonly entry: EntryDetail;
  readonly rule: SharedRule;
  readonly renderMarkdown: (text: string) => JSX.Element;
}

export const RuleFields = ({ entry, rule, renderMarkdown }: RuleFieldsProps): JSX.Element => (
  <div class="fields rule-fields">
    {rule.reason === '' ? null : (
      <section>
        <h2>Reason</h2>
        {renderMarkdown(rule.reason)}
      </section>
    )}
    <Field name="Files">
      <Scope rule={rule} />
    </Field>
    <Field name="Checks">
      <Checks rule={rule} />
    </Field>
    {rule.checks.length === 0 ? null : (
      <Field name="Severity">
        <p>{SEVERITIES[rule.severity]}</p>
      </Field>
    )}
    <Examples name="Not allowed" texts={rule.examples.fail} />
    <Examples name="Allowed" texts={rule.examples.pass} />
    <Field name="Source">
      <p>
        <code>{rule.file}</code> in {entry.origin}
      </p>
    </Field>
    <Adoption source={entry.origin} rule={rule.name} />
  </div>
);
