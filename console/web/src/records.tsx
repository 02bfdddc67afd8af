import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { errorMessage } from "./dialog";
import { Choice, Field, textOf } from "./forms";
import { bytes, count, dateTime } from "./format";
import { indented } from "./json";
import { onRowKeyDown } from "./search";
import type { TopicRecords } from "./api/schema";
import { FieldTable, Payload, Text } from "./text";
import { type LogRecord, type TopicDetails, topicApi } from "./topic-api";

const PAGE_SIZE = 50;
const SHOWN_BYTES = 16 << 10;

interface RecordPage extends TopicRecords {
  partition: number;
  key: string;
}

/** Browses the records of one partition from a given position, without affecting consumers. */
export function Records({ topic }: { topic: TopicDetails }) {
  const [result, setResult] = useState<RecordPage | null>(null);
  const [problem, setProblem] = useState("");
  const [open, setOpen] = useState<number | null>(null);
  const browse = async (partition: number, from: string, key: string) => {
    setProblem("");
    setOpen(null);
    try {
      setResult({ ...(await topicApi.records(topic.name, partition, from, key, PAGE_SIZE, SHOWN_BYTES)), partition, key });
    } catch (failure) {
      setProblem(errorMessage(failure));
    }
  };
  const end = result === null ? 0 : (topic.partitions[result.partition]?.end ?? 0);
  return (
    <section aria-label="Records">
      <h2>Records</h2>
      <form
        class="pairs"
        onSubmit={(event) => {
          event.preventDefault();
          const fields = new FormData(event.currentTarget);
          void browse(Number(textOf(fields, "partition")), textOf(fields, "from").trim() || "latest", textOf(fields, "key"));
        }}
      >
        <Choice
          label="Partition"
          name="partition"
          value="0"
          choices={Object.fromEntries(topic.partitions.map((each) => [String(each.partition), String(each.partition)]))}
        />
        <Field label="From" name="from" value="latest" suggestions={["latest", "earliest"]} note="latest, earliest, an offset, or a time such as 2026-12-24T18:00:00Z" />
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
      {result !== null && (
        <>
          {result.items.length === 0 ? (
            <p class="panel notice">No matching records before offset {count(result.next)}.</p>
          ) : (
            <div class="panel scroll">
              <table class="stacks" onKeyDown={onRowKeyDown}>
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
                  {result.items.map((each) => (
                    <Row key={each.offset} record={each} open={open === each.offset} toggle={() => setOpen(open === each.offset ? null : each.offset)} />
                  ))}
                </tbody>
              </table>
            </div>
          )}
          {result.next < end && (
            <button type="button" onClick={() => void browse(result.partition, String(result.next), result.key)}>
              Continue from offset {count(result.next)}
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
        <td data-label="time">{dateTime(record.timeMs)}</td>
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
