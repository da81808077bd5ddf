package contract

import "github.com/smeshery/smeshery/pkg/codec"

// Serialize implements codec.Serializer.
func (r *AcquireRequest) Serialize(c *codec.Coder) {
	c.String(&r.Worker, maxTaskName)
	c.String(&r.Store, maxTaskName)
	codec.List(c, &r.Kinds, 64)
	c.U32(&r.Max)
}

// Serialize implements codec.Serializer.
func (k *TaskKind) Serialize(c *codec.Coder) { c.U8((*uint8)(k)) }

// Serialize implements codec.Serializer.
func (t *Task) Serialize(c *codec.Coder) {
	c.U64(&t.ID)
	c.U32(&t.Attempt)
	t.Kind.Serialize(c)
	c.Fixed(t.Node[:])
	c.U64(&t.Timeout)
	c.Bytes(&t.Input, maxTaskBytes)
}

// Serialize implements codec.Serializer.
func (r *AcquireReply) Serialize(c *codec.Coder) { codec.List(c, &r.Tasks, maxTaskBatch) }

// Serialize implements codec.Serializer.
func (b *Heartbeat) Serialize(c *codec.Coder) {
	c.U64(&b.ID)
	c.U32(&b.Attempt)
	c.U64(&b.Done)
	c.U64(&b.Total)
}

// Serialize implements codec.Serializer.
func (r *HeartbeatRequest) Serialize(c *codec.Coder) { codec.List(c, &r.Heartbeats, maxTaskBatch) }

// taskID is an element of a list.
type taskID uint64

// Serialize implements codec.Serializer.
func (t *taskID) Serialize(c *codec.Coder) { c.U64((*uint64)(t)) }

// Serialize implements codec.Serializer.
func (r *HeartbeatReply) Serialize(c *codec.Coder) {
	ids := make([]taskID, len(r.Stop))
	for i, id := range r.Stop {
		ids[i] = taskID(id)
	}
	codec.List(c, &ids, maxTaskBatch)
	if !c.Reading() {
		return
	}
	r.Stop = nil
	for _, id := range ids {
		r.Stop = append(r.Stop, uint64(id))
	}
}

// Serialize implements codec.Serializer.
func (r *FinishRequest) Serialize(c *codec.Coder) {
	c.U64(&r.ID)
	c.U32(&r.Attempt)
	c.U8((*uint8)(&r.Outcome))
	c.Bytes(&r.Result, maxTaskBytes)
	c.String(&r.Text, maxTaskText)
	c.U64(&r.Delay)
	c.Bool(&r.Release)
}

// Serialize implements codec.Serializer.
func (s *PostData) Serialize(c *codec.Coder) {
	c.Fixed(s.Node[:])
	c.Fixed(s.Commitment[:])
	c.U32(&s.Units)
	c.U64(&s.LabelsPerUnit)
	c.OptionalCompact64(&s.Nonce)
	c.Bool(&s.Complete)
}

// Serialize implements codec.Serializer.
func (r *AnnounceRequest) Serialize(c *codec.Coder) {
	c.String(&r.Store, maxTaskName)
	codec.List(c, &r.Data, maxTaskData)
	c.String(&r.Place, maxPlace)
	codec.List(c, &r.Damaged, maxTaskData)
}

// Serialize implements codec.Serializer.
func (d *DamagedData) Serialize(c *codec.Coder) {
	c.Fixed(d.Node[:])
	c.String(&d.Reason, MaxReason)
}

// Serialize implements codec.Serializer.
func (r *AnnounceReply) Serialize(c *codec.Coder) {
	codec.FixedList(c, &r.Elsewhere, maxTaskData)
	c.U32(&r.Lost)
}

// Serialize implements codec.Serializer.
func (r *SubmitRequest) Serialize(c *codec.Coder) {
	r.Kind.Serialize(c)
	c.Fixed(r.Node[:])
	c.Bytes(&r.Input, maxTaskBytes)
	c.U64(&r.Timeout)
}

// Serialize implements codec.Serializer.
func (r *TaskReply) Serialize(c *codec.Coder) {
	c.U64(&r.ID)
	c.U8((*uint8)(&r.State))
	c.Bytes(&r.Result, maxTaskBytes)
	c.String(&r.Text, maxTaskText)
}

// Serialize implements codec.Serializer. Unset options are omitted, as in releases that did not
// have them.
func (i *PostInitInput) Serialize(c *codec.Coder) {
	c.Fixed(i.Commitment[:])
	c.U32(&i.Units)
	if c.Reading() && c.Remaining() == 0 || !c.Reading() && i.Dir == "" && i.MaxFileSize == 0 {
		return
	}
	c.String(&i.Dir, MaxDataDir)
	c.U64(&i.MaxFileSize)
}

// Serialize implements codec.Serializer.
func (i *PostProveInput) Serialize(c *codec.Coder) { c.Fixed(i.Challenge[:]) }

// Serialize implements codec.Serializer.
func (r *PostProveResult) Serialize(c *codec.Coder) {
	r.Post.Serialize(c)
	r.Data.Serialize(c)
}

// Serialize implements codec.Serializer.
func (i *K2PowInput) Serialize(c *codec.Coder) {
	c.U8(&i.Group)
	c.Fixed(i.Challenge[:])
	c.Fixed(i.Difficulty[:])
}

// Serialize implements codec.Serializer.
func (r *K2PowResult) Serialize(c *codec.Coder) { c.U64(&r.Pow) }

// Serialize implements codec.Serializer.
func (i *PostVerifyInput) Serialize(c *codec.Coder) {
	i.Post.Serialize(c)
	c.Fixed(i.Commitment[:])
	c.Fixed(i.Challenge[:])
	c.U32(&i.Units)
}

// Serialize implements codec.Serializer.
func (r *PostVerifyResult) Serialize(c *codec.Coder) {
	c.String(&r.Rule, maxTaskName)
	c.U32(&r.Ordinal)
}

// Serialize implements codec.Serializer.
func (i *PostCheckInput) Serialize(c *codec.Coder) { c.U32(&i.PerMillion) }
