/** What's New: the cards for the user, and then the unread ones by project. */

import type { JSX } from 'preact';
import { ActionButton, Card } from '../../core/reading/components/card';
import { Printed } from '../../core/reading/components/printed';
import { runAction } from './inbox-focus';
import type { CardGroup, InboxPage } from './page-messages';

const KEY_HINTS = {
  'J K': 'move',
  Enter: 'open',
  R: 'reply',
  D: 'done',
  M: 'mark read',
  F: 'flag',
  A: 'answer',
  '.': 'more',
};

function Group({ group: { key, kind, heading, cards, more } }: { readonly group: CardGroup }): JSX.Element {
  const onAction = (action: string): void => void runAction(action, key);
  return (
    <div class={`cards ${kind}`} data-key={key}>
      {heading && (
        <div class="group-heading">
          <h2 tabIndex={-1}>{heading.title}</h2>
          <span class="muted">{heading.detail}</span>
          {heading.button && <ActionButton button={heading.button} onAction={onAction} />}
        </div>
      )}
      {cards.map((item) => (
        <Card
          key={item.key}
          id={item.key}
          card={item.card}
          isUnread={item.isUnread}
          onAction={(action) => void runAction(action, item.key)}
        />
      ))}
      {more && (
        <p class="more muted">
          {more.button && <ActionButton button={more.button} onAction={onAction} />} <Printed node={more.text} />
        </p>
      )}
    </div>
  );
}

export function Inbox({
  page: { title, summary, canUndo, buttons, groups, empty },
}: {
  readonly page: InboxPage;
}): JSX.Element {
  const onAction = (action: string): void => void runAction(action, '');
  return (
    <main class="whats-new">
      <div class="bar">
        <h1 tabIndex={-1}>{title}</h1>
        <span class="muted" role="status" title={summary}>
          {summary}
        </span>
        {/* Undo is kept apart from the other buttons, so that a double click on one of them can't hit it. */}
        {canUndo && <ActionButton button={{ title: 'Undo', action: 'undo' }} onAction={onAction} />}
        <span class="space" />
        {buttons.map((button) => (
          <ActionButton
            key={button.action}
            button={button}
            kind={button.action.startsWith('mark') ? 'primary' : 'secondary'}
            onAction={onAction}
          />
        ))}
      </div>
      {groups.map((group) => (
        <Group key={`${group.kind} ${group.key}`} group={group} />
      ))}
      {empty === undefined ? (
        <p class="hint muted">
          {Object.entries(KEY_HINTS).map(([keys, action]) => (
            <span key={keys}>
              <kbd>{keys}</kbd> {action}
            </span>
          ))}
        </p>
      ) : (
        <div class={empty.isDone ? 'empty done' : 'empty'}>
          <h2 tabIndex={-1}>{empty.title}</h2>
          {empty.lines.map((line, index) => (
            <p key={index} class="muted">
              <Printed node={line} />
            </p>
          ))}
        </div>
      )}
    </main>
  );
}
