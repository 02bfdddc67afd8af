import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { sentence } from "./dialog";
import { Choice, Field, textOf } from "./forms";
import { bytes, count, moment } from "./format";
import { indented } from "./json";
import { walkRows } from "./search";
import { FieldTable, Payload, Text } from "./text";
import { type LogRecord, type OneTopic, topicApi } from "./topic-api";

const AT_ONCE = 50;
const SHOWN_BYTES = 16 << 10;

interface Seen {
  items: LogRecord[];
  next: number;
  partition: number;
  key: string;
}

/** Browses the records of one partition from a given position, without affecting consumers. */
export function Records({ topic }: { topic: OneTopic }) {
  const [seen, setSeen] = useState<Seen | null>(null);
  const [problem, setProblem] = useState("");
  const [open, setOpen] = useState<number | null>(null);
  const look = async (partition: number, from: string, key: string) => {
    setProblem("");
    setOpen(null);
    try {
      setSeen({ ...(await topicApi.records(topic.name, partition, from, key, AT_ONCE, SHOWN_BYTES)), partition, key });
    } catch (failure) {
      setProblem(sentence(failure));
    }
  };
  const end = seen === null ? 0 : (topic.partitions[seen.partition]?.end ?? 0);
  return (
    <section aria-label="Records">
      <h2>Records</h2>
      <form
        class="pairs"
        onSubmit={(event) => {
          event.preventDefault();
          const fields = new FormData(event.currentTarget);
          void look(Number(textOf(fields, "partition")), textOf(fields, "from").trim() || "latest", textOf(fields, "key"));
        }}
      >
        <Choice
          label="Partition"
          name="partition"
          value="0"
          choices={Object.fromEntries(topic.partitions.map((each) => [String(each.partition), String(each.partition)]))}
        />
        <Field label="From" name="from" value="latest" offers={["latest", "earliest"]} note="latest, earliest, an offset, or a time such as 2026-12-24T18:00:00Z" />
        <Field label="Key" name="key" placeholder="any" />
        <div class="buttons">
          <button type="submit">Browse</button>
        </div>
      </form>
      {problem !== "" && (
        <p class="bad" role="alert">
          {problem}
        </p>
      )}
      {seen !== null && (
        <>
          {seen.items.length === 0 ? (
            <p class="panel notice">No matching records before offset {count(seen.next)}.</p>
          ) : (
            <div class="panel scroll">
              <table class="stacks" onKeyDown={walkRows}>
                <thead>
                  <tr>
                    <th scope="col" class="number">Offset</th>
                    <th scope="col">Payload</th>
                    <th scope="col">Key</th>
                    <th scope="col">Time</th>
                    <th scope="col" class="number">Size</th>
                  </tr>
                </thead>
                <tbody>
                  {seen.items.map((each) => (
                    <Row key={each.offset} record={each} open={open === each.offset} toggle={() => setOpen(open === each.offset ? null : each.offset)} />
                  ))}
                </tbody>
              </table>
            </div>
          )}
          {seen.next < end && (
            <button type="button" onClick={() => void look(seen.partition, String(seen.next), seen.key)}>
              Continue from offset {count(seen.next)}
            </button>
          )}
        </>
      )}
    </section>
  );
}

function Row({ record, open, toggle }: { record: LogRecord; open: boolean; toggle: () => void }) {
  const { payload } = record;
  const json = payload !== null && record.encoding === "text" ? indented(payload) : null;
  return (
    <Fragment>
      <tr>
        <td class="number">{count(record.offset)}</td>
        <th scope="row" class="name">
          <button data-row class="row disclose" type="button" aria-expanded={open} onClick={toggle}>
            {payload === null ? (
              <span class="faint">tombstone</span>
            ) : record.encoding === "base64" ? (
              <span class="faint">{bytes(record.bytes)} of binary data</span>
            ) : (
              <Text value={payload} max={100} />
            )}
          </button>
        </th>
        <td class="name" data-label="key">{record.key === null ? <span class="faint">none</span> : <Text value={record.key} />}</td>
        <td data-label="time">{moment(record.timeMs)}</td>
        <td class="number">{bytes(record.bytes)}</td>
      </tr>
      {open && (
        <tr class="more-of">
          <td colSpan={5}>
            <div class="whole">
              <div>
                <h3>
                  Payload
                  {record.encoding === "base64" && " in base64"}
                  {record.truncated && `, the first ${bytes(SHOWN_BYTES)} of ${bytes(record.bytes)}`}
                </h3>
                <Payload value={json ?? payload ?? ""} max={8 * SHOWN_BYTES} />
              </div>
              <div>
                <h3>Headers</h3>
                {Object.keys(record.headers).length === 0 ? <p class="faint">none</p> : <FieldTable fields={record.headers} />}
              </div>
            </div>
          </td>
        </tr>
      )}
    </Fragment>
  );
}
