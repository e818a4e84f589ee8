/** The page of an entry, a rule or a guide. */

import type { ComponentChildren, JSX, RenderableProps } from 'preact';
import { describeReplyCount } from '../../model/entry/notes';
import type { ArticleData, PageHeader, PageText } from '../page/page-data';
import type { PageNode } from '../page/tree';
import { Conversation, type ConversationHost, QuestionButtons } from './conversation';
import { Outline } from './outline';
import { Printed } from './printed';
import { reveal } from './reveal';
import { useWideBlocks } from './wide-blocks';

const getSectionId = (title: string): string => title.toLowerCase().replaceAll(' ', '-');

function Shortcut({ id, children }: RenderableProps<{ readonly id: string }>): JSX.Element {
  const onClick = (event: MouseEvent): void => {
    event.preventDefault();
    event.stopPropagation();
    reveal(document.getElementById(id));
  };
  return (
    <>
      {' · '}
      <a href={`#${id}`} onClick={onClick}>
        {children}
      </a>
    </>
  );
}

export const Facts = ({
  status,
  facts,
  children,
}: PageHeader & { readonly children?: ComponentChildren }): JSX.Element => (
  <p class="facts">
    {status && (
      <span class={`status ${status.tone}`} title={status.tooltip}>
        {status.label}
      </span>
    )}
    {facts.map((fact, index) => [
      index === 0 ? ' ' : ' · ',
      <bdi key={index}>
        <Printed node={fact} />
      </bdi>,
    ])}
    {children}
  </p>
);

export const Notice = ({ node }: { readonly node: PageNode | undefined }): JSX.Element | null =>
  node === undefined ? null : (
    <p class="notice">
      <Printed node={node} />
    </p>
  );

export function Text({ isDocument, outline, body }: PageText): JSX.Element {
  useWideBlocks(body);
  return (
    <div class={isDocument || outline.length > 0 ? 'text record' : 'text fields'}>
      {outline.length === 0 ? null : <Outline items={outline} />}
      <Printed node={body} />
    </div>
  );
}

interface ArticleProps {
  readonly page: ArticleData;
  /** Needed if the page has a conversation. */
  readonly host?: ConversationHost | undefined;
}

/** @param children what only the host has, for the end of the page */
export function Article({ page, host, children }: RenderableProps<ArticleProps>): JSX.Element {
  const { conversation, actions = [], lead } = page;
  const sections = (page.sections ?? []).filter(({ items }) => items.length > 0);
  const replyCount = conversation?.replyCount;
  return (
    <article>
      <h1 id="title" tabIndex={-1}>
        <bdi>
          <Printed node={page.title} />
        </bdi>
      </h1>
      <Facts {...page}>
        {replyCount === undefined ? null : <Shortcut id="conversation">{describeReplyCount(replyCount)}</Shortcut>}
        {sections.map(
          ({ title, shortcut }) =>
            shortcut && (
              <Shortcut key={title} id={getSectionId(title)}>
                {shortcut}
              </Shortcut>
            ),
        )}
      </Facts>
      <div class="pinned" role="status">
        <Notice node={page.caveat} />
        {host && conversation?.question && (
          <p class="notice question">
            <strong>{conversation.question}</strong> <QuestionButtons host={host} conversation={conversation} />
          </p>
        )}
      </div>
      {page.notices.map((notice, index) => (
        <Notice key={index} node={notice} />
      ))}
      {conversation?.tally && <p class="tally">{conversation.tally}</p>}
      {lead && <p class="lead">{lead}</p>}
      {actions.length === 0 ? null : (
        <p class="entry-actions">
          <Printed node={actions} />
        </p>
      )}
      <Text {...page.text} />
      {conversation && host && <Conversation conversation={conversation} host={host} />}
      {sections.map(({ title, items }) => (
        <section key={title} id={getSectionId(title)} class="related">
          <h2>{title}</h2>
          <ul>
            {items.map((item, index) => (
              <li key={index}>
                <Printed node={item} />
              </li>
            ))}
          </ul>
        </section>
      ))}
      {children}
    </article>
  );
}
